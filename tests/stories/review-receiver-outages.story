# Messages wait through an outage and a kill. Those that the receiver rejects are reported as failed.
review
manual app
receiver-down 500
commit module
kill
receiver-up
receiver-down 410
fail apply
approve app
receiver-up
repair
approve app
