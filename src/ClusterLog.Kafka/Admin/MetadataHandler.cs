using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Admin;

/// <summary>Tells clients the brokers, topics and leaders, and creates topics on first use if that is enabled.</summary>
internal sealed class MetadataHandler(ClientServices services)
{
    /// <summary>Maximum wait for a new topic's leaders, or for this broker's registration. The client retries afterwards.</summary>
    private const int WaitMsMax = 3000;

    private readonly DiscoveryService _discovery = new(services);
    private readonly TopicService _topics = new(services);
    private readonly LogThrottle<string> _firstMisses = new(services.Time);
    private readonly LogThrottle<string> _missWarnings = new(services.Time);

    public async Task<DescribeClusterResponse> DescribeClusterAsync(KafkaRequest request, DescribeClusterRequest body)
    {
        if (request.Version > 0 && body.Endpoint != EndpointType.Brokers)
        {
            var error = body.Endpoint == EndpointType.Controllers
                ? KafkaError.MismatchedEndpointType
                : KafkaError.UnsupportedEndpointType;
            const string Message = "There are only broker endpoints. Use bootstrap.servers.";
            return new(0, error, Message, EndpointType.Brokers, "", -1, [], AuthorizedOperations.NotRequested);
        }

        var cluster = await DescribeAsync(request, new([], false, body.IncludeOperations, false), isAll: false);
        var listed = cluster.Brokers.Select(static node => node.Id).ToHashSet();
        var brokers = (body.IncludeFenced ? ListBrokers(request, includesDown: true) : cluster.Brokers).Select(node =>
            new DescribeClusterResponse.Node(node.Id, node.Host, node.Port, node.Rack, !listed.Contains(node.Id)));
        return new(
            request.ThrottleMs,
            KafkaError.None,
            null,
            EndpointType.Brokers,
            cluster.ClusterId!,
            cluster.ControllerId,
            [.. brokers],
            cluster.ClusterOperations);
    }

    /// <summary>Describes topics with their authorized operations, and creates none.</summary>
    public async Task<MetadataResponse.Topic[]> DescribeTopicsAsync(KafkaRequest request, IEnumerable<string> names)
    {
        var topics = names.Select(static name => new MetadataRequest.Topic(Guid.Empty, name));
        return (await DescribeAsync(request, new([.. topics], false, false, true), isAll: false)).Topics;
    }

    public Task<MetadataResponse> DescribeAsync(KafkaRequest request, MetadataRequest body) =>
        DescribeAsync(request, body, isAll: body.Topics is null || (request.Version == 0 && body.Topics.Length == 0));

    private async Task<MetadataResponse> DescribeAsync(KafkaRequest request, MetadataRequest body, bool isAll)
    {
        await WaitUntilRegisteredAsync();
        var call = new KafkaCall(request);
        var brokers = ListBrokers(request);
        var listed = brokers.Select(static broker => broker.Id).ToHashSet();
        var view = _discovery.Describe(call, isAll ? null : [], subscription: "");
        var topics = isAll
            ? [.. view.Topics.Select(topic => Translate(request, call, topic, body, listed))]
            : await body.Topics!.DistinctBy(static topic => string.IsNullOrEmpty(topic.Name) ? (object)topic.Id : topic.Name)
                .MapAsync(topic => FindAsync(request, topic, body, listed));

        // Any broker takes administrative requests.
        var controller = listed.Contains(view.ControllerId) ? view.ControllerId : services.Options.BrokerId;
        var operations = AuthorizedOperations.OfCluster(call, body.IncludeClusterOperations);
        return new(request.ThrottleMs, brokers, $"{view.ClusterId:x16}", controller, topics, operations);
    }

    private async Task WaitUntilRegisteredAsync()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(WaitMsMax), services.Time);
        for (var seen = services.Metadata.Snapshot; ClusterLookup.AddressOf(services, services.Options.BrokerId) is null; seen = services.Metadata.Snapshot)
        {
            if (timeout.IsCancellationRequested)
            {
                throw new BrokerException(ErrorCode.MetadataNotAvailable, "The Kafka listener is not registered: the cluster is starting or not fully upgraded.");
            }

            await services.Metadata.WaitForVersionAsync(new(seen.Version.Value + 1), timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Clients forget brokers that are not listed. One that is cut off therefore lists all, and disconnects so that they ask another.
    private MetadataResponse.Node[] ListBrokers(KafkaRequest request, bool includesDown = false)
    {
        var all = services.Metadata.Snapshot.Brokers;
        var isCutOff = 2 * all.Keys.Count(IsUp) <= all.Count;
        request.CloseReason = isCutOff ? "This broker cannot reach a majority of the cluster." : null;
        return
        [
            .. from broker in all.Values
               let address = ClusterLookup.AddressOf(request, broker.BrokerId)
               let isRunning = IsUp(broker.BrokerId) || services.IsBeyondCut(broker.BrokerId)
               where address is not null && (isCutOff || includesDown || isRunning)
               select new MetadataResponse.Node(broker.BrokerId, address.Host, address.Port, broker.Rack.Length > 0 ? broker.Rack : null),
        ];
    }

    private async Task<MetadataResponse.Topic> FindAsync(KafkaRequest request, MetadataRequest.Topic wanted, MetadataRequest body, HashSet<int> listed)
    {
        var isById = wanted.Id != Guid.Empty && string.IsNullOrEmpty(wanted.Name);
        var (error, _, found) = await request.CallAsync(
            static code => code == ErrorCode.TopicAlreadyExists || ErrorCodes.IsTransient(code) ? KafkaError.LeaderNotAvailable : KafkaErrors.OfTopic(code),
            async call =>
            {
                var name = (isById ? ClusterLookup.TopicNameOf(services, wanted.Id) : wanted.Name)
                    ?? throw new KafkaErrorException(KafkaError.UnknownTopicId, "The topic id is unknown.");
                var topic = TopicName.IsValid(name) ? _discovery.Describe(call, [name], "").Topics[0] : new(name, ErrorCode.InvalidTopicName, 0, []);
                if (topic.Error == ErrorCode.UnknownTopic && !isById && body.AllowAutoCreation && MayCreate(call, name))
                {
                    await CreateAsync(call, name);
                    topic = _discovery.Describe(call, [name], "").Topics[0];
                }

                return Translate(request, call, topic, body, listed);
            });
        if (found is { Error: KafkaError.None })
        {
            return found;
        }

        // As in Kafka, a caller who may describe a missing topic learns its operations, such as Create.
        var operations = found is { Error: not KafkaError.TopicAuthorizationFailed } && !isById
            ? found.Operations
            : AuthorizedOperations.NotRequested;
        var shownName = isById && request.Version >= 12 ? null : wanted.Name ?? "";
        return new(found?.Error ?? error, shownName, isById ? wanted.Id : Guid.Empty, false, [], operations);
    }

    // Producers wait for a missing topic without an error, so one that asks again within a minute is logged.
    private bool MayCreate(KafkaCall call, string topic)
    {
        var isEnabled = services.Options.Kafka.AutoCreateTopics;
        if (!isEnabled && !_firstMisses.ShouldLog(topic) && _missWarnings.ShouldLog(topic))
        {
            services.Logger.TopicNotAutoCreated(ClientOf(call), topic);
        }

        return isEnabled;
    }

    // A Metadata response has no field for the reason, so only the log can tell it.
    private async Task CreateAsync(KafkaCall call, string topic)
    {
        try
        {
            await _topics.CreateAsync(call, topic, partitions: 0, replicas: 0, [], WaitMsMax);
        }
        catch (BrokerException error)
            when (KafkaErrors.OfTopic(error.Code) == KafkaError.PolicyViolation && _missWarnings.ShouldLog(topic))
        {
            services.Logger.AutoCreationRefused(ClientOf(call), topic, error.Message);
            throw;
        }
    }

    private static string ClientOf(KafkaCall call) =>
        PrintableText.Escape(PrintableText.Shorten(call.Caller.ClientName));

    private MetadataResponse.Topic Translate(
        KafkaRequest request, KafkaCall call, MetadataTopic topic, MetadataRequest body, HashSet<int> listed)
    {
        // Other clients would retry because of a closed partition, so they learn the count when all are open.
        var info = services.Metadata.Snapshot.Topics.GetValueOrDefault(topic.Name);
        var step = request.Connection.Software.KeepsBatches ? null : info?.Config.Splits?.Last;
        var partitions = topic.Partitions.Take(step is { IsPending: true } ? step.From : int.MaxValue);

        // Clients ignore lower epochs, so a deleted topic's terms must not be shown in its successor's range.
        var epochs = info?.Id == topic.TopicId ? info.Epochs : default;
        return new(
            KafkaErrors.OfTopic(topic.Error),
            topic.Name,
            topic.TopicId,
            info?.IsInternalToKafka() == true,
            [.. partitions.Select(partition => Translate(topic.Name, partition, epochs, listed))],
            AuthorizedOperations.Of(call, AclResourceType.Topic, topic.Name, body.IncludeTopicOperations));
    }

    private MetadataResponse.Partition Translate(
        string topic, MetadataPartition partition, LeaderEpochs epochs, HashSet<int> listed)
    {
        var placed = services.Metadata.Snapshot.FindPlaced(topic, partition.Partition);
        var brokers = placed is { IsMoving: true } ? ReassignmentHandler.ReplicasOf(placed) : [.. partition.Replicas];
        var replicas = brokers.ToLookup(
            broker => placed is null ? ReplicaHealth.Offline : services.Health!.Sync.Table.HealthOf(placed, broker));

        // Producers keep the batches of a partition without a leader. Refusing them could reorder their retries.
        var hasLeader = listed.Contains(partition.LeaderId) && placed is not { IsClosed: true };

        // Only a leader can say who is in sync with it, and it is so itself.
        var inSync = brokers
            .Where(broker => broker == partition.LeaderId || replicas[ReplicaHealth.InSync].Contains(broker));
        return new(
            hasLeader ? KafkaError.None : KafkaError.LeaderNotAvailable,
            partition.Partition,
            hasLeader ? partition.LeaderId : -1,
            epochs.InMetadata(partition.LeaderTerm, hasLeader),
            brokers,
            hasLeader ? [.. inSync] : [],
            [.. replicas[ReplicaHealth.Offline]]);
    }

    private bool IsUp(int broker) => broker == services.Options.BrokerId || services.Peers.IsConnected(new(broker));
}
