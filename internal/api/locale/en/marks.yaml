# The marks of a row in the lists of documents and deliveries.
marks.credit: Credit
marks.test: Test
