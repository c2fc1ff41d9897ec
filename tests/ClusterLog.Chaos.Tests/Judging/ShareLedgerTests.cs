using ClusterLog.Chaos.Workloads.Kafka;

namespace ClusterLog.Chaos.Tests.Judging;

public class ShareLedgerTests
{
    [Fact]
    public void Audit_FindsLostAndRepeatedRecords_ButNotALateEarlierDelivery()
    {
        var ledger = new ShareLedger();
        foreach (var value in new[] { "late", "repeated", "confirmed twice" })
        {
            ledger.OnProduced(value);
            ledger.OnDelivered(value, deliveries: 2, isAccepted: true);
            ledger.OnConfirmed(value, deliveries: 2);
        }

        ledger.OnDelivered("late", deliveries: 1, isAccepted: true);
        ledger.OnDelivered("repeated", deliveries: 3, isAccepted: false);
        ledger.OnConfirmed("confirmed twice", deliveries: 2);
        ledger.OnProduced("released");
        ledger.OnDelivered("released", deliveries: 1, isAccepted: false);

        var audit = ledger.Audit();
        Assert.Equal(["released"], audit.Lost);
        Assert.Equal(["repeated", "confirmed twice"], audit.Repeated);
    }
}
