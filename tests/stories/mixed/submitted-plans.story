mixed
manual app
commit remove app db
submit update app web
submit remove net db --form destroy
submit update net link --form twin
reject app
submit update app web --form variable
submit remove net db
submit update net web --abandon
approve app
