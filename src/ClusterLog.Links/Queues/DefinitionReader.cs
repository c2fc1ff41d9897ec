using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Queues;

/// <summary>Reads a source's definitions, and transfers them only if they have changed. One call at a time.</summary>
internal sealed class DefinitionReader(NativeSource source)
{
    /// <summary>Twice the size of a full catalog, and as much again for subscriptions.</summary>
    private const int BytesMax = 32 << 20;
    private const int AttemptsMax = 5;

    /// <summary>The most entries of a list in a request.</summary>
    private const int TopicsMax = 10_000;

    private (string[] Topics, bool AllRoutes, long Version, long Hash, QueueDefinitions? Definitions) _known =
        ([], false, 0, 0, null);

    /// <summary>Returns the same instance as long as nothing changes.</summary>
    /// <exception cref="SourceException">The source cannot be read.</exception>
    public async Task<QueueDefinitions> ReadAsync(
        IReadOnlyCollection<string> topics, bool allRoutes, CancellationToken cancellationToken)
    {
        string[] names = [.. topics.Order(StringComparer.Ordinal).Take(TopicsMax)];
        var version = names.SequenceEqual(_known.Topics) && allRoutes == _known.AllRoutes ? _known.Version : 0;
        var request = new ReadQueueDefinitionsRequest(names, allRoutes, version, _known.Hash, Offset: 0);
        var (_, broker) = await source.Brokers.DescribeAsync(new([], [], [], WithSettings: false), cancellationToken);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var first = await AskAsync(broker, request, cancellationToken);
            var definitions = first.SizeBytes == 0
                ? _known.Definitions
                : await ReadRestAsync(broker, request, first, cancellationToken);
            if (definitions is not null)
            {
                _known = (names, allRoutes, first.Version, first.Hash, definitions);
                return topics.Count > TopicsMax ? WithoutTheRest(definitions) : definitions;
            }
        }

        throw new SourceException("The source's queues and routes kept changing while they were read.");
    }

    private static QueueDefinitions WithoutTheRest(QueueDefinitions definitions)
    {
        var message = $"Only the queues of the first {TopicsMax} topics are copied. Use another link for the others.";
        var finding = new LinkFinding(FindingSeverity.Warning, "queue", "", message);
        return definitions with { Findings = [finding, .. definitions.Findings] };
    }

    /// <summary>Null if the definitions have changed meanwhile.</summary>
    private static async Task<QueueDefinitions?> ReadRestAsync(
        SourceChannel broker,
        ReadQueueDefinitionsRequest request,
        ReadQueueDefinitionsResponse first,
        CancellationToken cancellationToken)
    {
        if (first.SizeBytes > BytesMax)
        {
            throw new SourceException(
                $"The source's queues and routes take {first.SizeBytes} bytes; a link copies at most {BytesMax}.");
        }

        var bytes = new ArrayBufferWriter<byte>();
        bytes.Write(first.Part.Span);
        while (bytes.WrittenCount < first.SizeBytes)
        {
            var next = await AskAsync(broker, request with { Offset = bytes.WrittenCount }, cancellationToken);
            if (next.Hash != first.Hash || next.Part.IsEmpty)
            {
                return null;
            }

            bytes.Write(next.Part.Span);
        }

        return PeerMessage.Decode<QueueDefinitions>(bytes.WrittenMemory)
            ?? throw new SourceException("The source sent queues and routes that this version cannot read.");
    }

    private static Task<ReadQueueDefinitionsResponse> AskAsync(
        SourceChannel broker, ReadQueueDefinitionsRequest request, CancellationToken cancellationToken) =>
        broker.CallAsync<ReadQueueDefinitionsRequest, ReadQueueDefinitionsResponse>(
            request, TimeSpan.Zero, cancellationToken);
}
