using ClusterLog.Chaos.Judging;
using ClusterLog.Chaos.Workloads.Transfers;

namespace ClusterLog.Chaos.Tests.Judging;

public sealed class TransferCheckTests
{
    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(0, 0, 2)]
    [InlineData(2, 2, 2)]
    [InlineData(2, 1, 2)]
    public void Run_OneInput_NeedsOneDebitAndOneCredit(int debits, int credits, int violations)
    {
        var (ledger, history, bookings) = (new Ledger("final"), new RunHistory(), Ledger.Book("group", 5));
        foreach (var booking in Enumerable.Repeat(bookings[0], debits).Concat(Enumerable.Repeat(bookings[1], credits)))
        {
            ledger.Add(booking.Encode());
        }

        history.Audits.Add(ledger.Audit("group", [5]));

        Assert.Equal(violations, Assert.Single(TransferCheck.Run(history)).Violations);
    }
}
