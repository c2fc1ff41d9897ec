using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Looks a key up in one partition, wherever that is led. Thread safe.</summary>
internal sealed class KeyProbe(ClientServices services)
{
    public static readonly PeerCall<KeyRequest, KeyResponse> Call = new(114);

    /// <summary>The client's retry then finds the successor of a frozen leader.</summary>
    private const int TimeoutMsMax = 5_000;
    private const int RetryMs = 50;

    /// <inheritdoc cref="KeyReader.FindAsync"/>
    public async Task<LatestRecord?> AskAsync(
        PartitionInfo partition, byte[] key, int bytesMax, long deadline, CancellationToken cancellationToken)
    {
        var timeoutMs = (int)Math.Clamp(deadline - services.Time.GetMilliseconds(), 1, TimeoutMsMax);
        var topicId = services.Metadata.Snapshot.Topics.GetValueOrDefault(partition.Topic)?.Id ?? default;
        var request = new KeyRequest(partition.Topic, topicId, partition.Partition, key, bytesMax, timeoutMs);
        var call = services.LeaderPaths.For(Call, AnswerAsync, TimeSpan.FromMilliseconds(timeoutMs));
        var leader = services.Leaders.LeaderOf(partition.Group).Leader;
        var response = await call.TryAskAsync(leader, request, cancellationToken);
        if (response?.Error == ErrorCode.None)
        {
            return response.Found;
        }

        // Any other error may be that of a broker which has yet to hear of a change.
        var code = response?.Error == ErrorCode.StorageFailed ? response.Error : ErrorCode.LeaderNotAvailable;
        var reason = response?.Message ?? "Its leader did not answer.";
        throw new BrokerException(code, $"The key may be in {partition}, which cannot be read. {reason}", RetryMs);
    }

    public async Task<KeyResponse> AnswerAsync(KeyRequest request)
    {
        try
        {
            var partition = services.FindPartition(new(request.Topic, request.Partition, request.TopicId));
            var deadline = services.Time.GetMilliseconds() + request.TimeoutMs;
            var found = await new KeyReader(services).FindAsync(partition, request.Key, request.BytesMax, deadline);
            return new(ErrorCode.None, "") { Found = found };
        }
        catch (BrokerException error)
        {
            return new(error.Code, error.Message);
        }
    }
}

[WireRecord]
internal sealed partial record KeyRequest(
    string Topic, Guid TopicId, int Partition, byte[] Key, int BytesMax, int TimeoutMs) : IPeerMessage<KeyRequest>;

[WireRecord]
internal sealed partial record KeyResponse(ErrorCode Error, string Message) : IPeerMessage<KeyResponse>
{
    /// <summary>Null if the partition knows nothing of the key.</summary>
    [WireOptional]
    public LatestRecord? Found { get; init; }
}
