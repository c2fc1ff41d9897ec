using ClusterLog.Broker.Hosting.Sockets;
using Microsoft.Win32.SafeHandles;
using static ClusterLog.Broker.Hosting.Sockets.ConnectionGate.Verdict;

namespace ClusterLog.Broker.Tests.Foundation.Sockets;

public sealed class ConnectionGateTests
{
    private readonly DescriptorBudget _budget = new(1_000 + DescriptorBudget.RuntimeReserve);

    [Fact]
    public void Admit_ReservedDescriptors_ServesOnlyTheListenersGuarantee()
    {
        _budget.Reserve(200);
        var gate = new ConnectionGate(_budget, guaranteed: 1, rejectionsMax: 1);
        SafeFileHandle[] sockets = [.. Enumerable.Range(799, 4).Select(static number => new SafeFileHandle(number, ownsHandle: false))];
        Assert.Equal([Serve, Serve, Reject, Close], Array.ConvertAll(sockets, gate.Admit));
        Assert.Equal(Serve, new ConnectionGate(_budget, guaranteed: 1).Admit(sockets[3]));
        sockets[1].Dispose();
        Assert.Equal(Serve, gate.Admit(sockets[3]));
    }

    [Fact]
    public void FirstReserved_BrokersStartAndRestart_CoversAllOfThem()
    {
        _budget.Expect(400);
        _budget.Reserve(200);
        Assert.Equal(600, _budget.FirstReserved);
        _budget.Reserve(200);
        _budget.Reserve(200);
        _budget.Release(200);
        Assert.Equal(400, _budget.FirstReserved);
        _budget.Reserve(200);
        Assert.Equal(400, _budget.FirstReserved);
    }

    [Theory]
    [InlineData(40, 700, 5_000)]
    [InlineData(1, 18_000, 2_000)]
    public void FirstReserved_LeavesAQuarter_UnlessOneBrokerNeedsIt(int brokers, int reserve, int left)
    {
        var budget = new DescriptorBudget(20_000);

        for (var i = 0; i < brokers; i++)
        {
            budget.Reserve(reserve);
        }

        Assert.Equal(left - DescriptorBudget.RuntimeReserve, budget.FirstReserved);
    }
}
