using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Sessions;

/// <summary>Broker 1 issues a ticket, and broker 2, which has no link to it, redeems it.</summary>
public sealed class TicketRelayTests
{
    private static readonly LoginTickets.Holder Holder = new("ann", 7) { IsRouting = true };

    private readonly Dictionary<ReplicaId, LoginTickets> _brokers = [];

    [Fact]
    public async Task Redeem_ThroughAnotherBroker_WorksOnce()
    {
        var (issuer, receiver) = (Add(1), Add(2, 3, 4, 5));
        Add(3);
        Add(4, 1);
        Add(5, 1);
        var ticket = issuer.Issue(Holder);

        Assert.Equal(Holder, await receiver.RedeemAsync(ticket, Cancellation));
        await Assert.ThrowsAsync<PeerUnavailableException>(() => receiver.RedeemAsync(ticket, Cancellation));
    }

    [Fact]
    public async Task Redeem_WhenNoBrokerReachesTheIssuer_FailsAsUnavailable()
    {
        var (issuer, receiver) = (Add(1), Add(2, 3));
        Add(3, 2);
        var ticket = issuer.Issue(Holder);

        await Assert.ThrowsAsync<PeerUnavailableException>(() => receiver.RedeemAsync(ticket, Cancellation));
        Assert.Equal(Holder, await issuer.RedeemAsync(ticket, Cancellation));
    }

    private LoginTickets Add(int id, params int[] links) =>
        _brokers[new(id)] = new(id, new Links(_brokers, links), () => [1, 2, 3, 4, 5], new ManualTimeProvider());

    private sealed class Links(Dictionary<ReplicaId, LoginTickets> brokers, int[] links) : IPeerRequests
    {
        public async Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
        {
            var ticket = LoginTickets.Call.DecodeRequest(request)!;
            return links.Any(link => new ReplicaId(link) == to)
                ? LoginTickets.Call.EncodeResponse(await brokers[to].AnswerAsync(ticket, cancellationToken))
                : throw new PeerUnavailableException("Not connected.", outcomeUnknown: false);
        }
    }
}
