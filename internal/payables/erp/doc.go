// Package erp hands each released invoice and credit note to an ERP once, and reads the result back.
//
// A [Handover] follows one invoice:
//
//  1. [QueueChange] creates it, or marks it as due, in the transaction that changes the invoice's payment status.
//  2. [Store.Plan], a projection, completes a batch of invoices, freezes their content and queues a job for each.
//  3. The [Dispatcher] runs the job. It asks the ERP, records that an attempt may arrive, and only then delivers. It asks
//     before the first attempt too, because a restore can remove every trace of an earlier one.
//  4. [Store.Poll], another projection, reads the ERP's number, status and total.
//
// Whatever these steps cannot settle gets a [Problem] and waits in the work queue for [Store.Act]. The rules are in
// decide.go, without SQL. Package adapter is the interface to the ERP systems.
package erp
