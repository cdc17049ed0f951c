# With shared providers, the second and third checks share a process. The third finds drift and is repeated privately.
wait
wait
outside-change a glaze gold
wait
wait
credentials other
wait
