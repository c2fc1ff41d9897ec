using System.Collections.Concurrent;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Lets a front end ask its counterparts on other brokers for what they hold in memory. Thread safe.
/// <code>request [108, subject, body]     response [body]     empty if that front end is off</code>
/// </summary>
internal sealed class GatewayQuestions(ClientServices services)
{
    public static readonly PeerCall<GatewayQuestion, GatewayAnswer> Call = new(108);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, Func<ReadOnlyMemory<byte>, Task<byte[]>>> _handlers = [];

    /// <summary>The other brokers that can be asked now.</summary>
    public IEnumerable<int> Brokers => services.Metadata.Snapshot.Brokers.Keys.Where(
        broker => services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover
            && broker != services.Options.BrokerId
            && services.Peers.IsConnected(new(broker)));

    public void Serve(string subject, Func<ReadOnlyMemory<byte>, Task<byte[]>> answer) =>
        _handlers[subject] = answer;

    /// <summary>Empty if the broker does not answer.</summary>
    public async Task<ReadOnlyMemory<byte>> AskAsync(
        int broker, string subject, byte[] body, CancellationToken cancellationToken)
    {
        var question = new GatewayQuestion(subject, body);
        if (broker == services.Options.BrokerId)
        {
            return (await AnswerAsync(question)).Body;
        }

        var answer = await Call.TryAskAsync(services.Peers, new(broker), question, AnswerTimeout, cancellationToken);
        return answer?.Body ?? default;
    }

    public async Task<GatewayAnswer> AnswerAsync(GatewayQuestion question) =>
        new(_handlers.TryGetValue(question.Subject, out var answer) ? await answer(question.Body) : []);
}

[WireRecord]
internal sealed partial record GatewayQuestion(string Subject, ReadOnlyMemory<byte> Body)
    : IPeerMessage<GatewayQuestion>;

[WireRecord]
internal sealed partial record GatewayAnswer(ReadOnlyMemory<byte> Body) : IPeerMessage<GatewayAnswer>;
