using System.Buffers;
using System.Collections.Frozen;
using System.Runtime.InteropServices;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The native protocol's APIs. Each row translates a request into one service call, and its result into a response.</summary>
internal sealed class ApiTable
{
    public ApiTable(ClientServices services, IEnumerable<BrokerFeature> features)
    {
        var receives = new ReceiveService(services);
        ApiRoute[] routes =
        [
            ApiRoute.Inline<HandshakeRequest>(new HandshakeHandler(services).Handle),
            ApiRoute.Async<AuthenticateRequest>(LoginHandler.HandleAsync),
            .. Discovery(new(services)),
            .. ProduceRoutes.Of(new(services)),
            .. Records(new(services), new(services), new(services)),
            .. LogRoutes.Of(new(services), new(services)),
            .. DelayRoutes.Of(new(services)),
            .. Groups(new(services), new(services)),
            .. Subscriptions(new(services), new(services)),
            .. CatalogRoutes.Of(new(services), new(services), new(services)),
            .. LetterRoutes.Of(new(services)),
            ReceiveRoutes.Of(receives),
            .. Queues(new(services), new(services), new(services), new(services)),
            .. PendingRoutes.Of(new(services, receives), new(services)),
            LeaseCheckRoutes.Of(new(services)),
            .. Topics(new(services), new(services)),
            .. PreviewRoutes.Of(new(services), new(services)),
            .. Moves(new(services)),
            .. DivergenceRoutes.Of(new(services)),
            .. GrowthRoutes.Of(new(services), new(services)),
            .. Brokers(new(services), new(services)),
            .. Security(new(services)),
            .. TenantRoutes.Of(new(services)),
            .. TransactionRoutes.Of(new(services)),
            .. ConnectionRoutes.Of(new(services)),
            .. ChannelRoutes.Of(new(services)),
            .. EncryptionRoutes.Of(new(services)),
            .. InspectionRoutes.Of(new(services), new(services), new(services)),
            .. features.SelectMany(feature => feature.Register(services)),
        ];
        Routes = routes.ToFrozenDictionary(static route => route.Api);
        if (ApiRegistry.All.FirstOrDefault(api => !Routes.ContainsKey(api.Key)) is { } missing)
        {
            throw new InvalidOperationException($"API {missing.Name} is advertised and has no route.");
        }
    }

    public FrozenDictionary<ApiKey, ApiRoute> Routes { get; }

    // Reused, so that decoding a fetch allocates nothing. The service copies it first.
    [field: ThreadStatic]
    private static List<FetchPartition> FetchScratch => field ??= [];

    private static ApiRoute[] Discovery(DiscoveryService discovery) =>
    [
        ApiRoute.Pooled<MetadataRequest>((request, body) =>
            request.Succeed(ToResponse(request, discovery.Describe(request, body.Topics, body.Subscription)))),
        ApiRoute.Async<WatchMetadataRequest>(async (request, body) =>
        {
            var (source, version, isWhole, view) = await discovery.WatchAsync(
                request, new(body.Source, body.Since, body.Topics, body.NewTopics, body.MaxWaitMs));
            request.Succeed(new WatchMetadataResponse(source, version, isWhole, ToResponse(request, view))
            {
                ClusterUniqueId = view.ClusterId,
                UptimeMs = request.Caller.WantsIds ? 1 + request.Services.UptimeMs : 0,
            });
        }),
    ];

    private static ApiRoute[] Records(FetchService fetch, OffsetService offsets, KeyService keys) =>
    [
        new(ApiKey.Fetch, (ref reader, request) =>
        {
            FetchScratch.Clear();
            reader.OfferSpareList(FetchScratch);
            if (RequestFrame.TryReadBody(ref reader, request.Header, out FetchRequest body))
            {
                fetch.Fetch(request, CollectionsMarshal.AsSpan(FetchScratch), body.MaxWaitMs, body.MinBytes, body.MaxBytes, body.Rack);
            }
            else
            {
                request.FailMalformed(reader.Error);
            }

            return true;
        }),
        ApiRoute.Async<ListOffsetsRequest>(async (request, body) => request.Succeed(new ListOffsetsResponse(
            await offsets.ListAsync(request, body.Partitions)))),
        ApiRoute.Async<GetRequest>(async (request, body) =>
        {
            var found = await keys.GetAsync(request, new(body.Topic, body.Partition, body.TopicId), body.Key.ToArray(), body.TimeoutMs);
            var other = found?.Partition == body.Partition ? null : found?.Partition;
            var response = new GetResponse(found?.Offset ?? GetResponse.None, new(found?.Batch ?? []));
            request.Succeed(response with { Partition = other });
        }),
    ];

    private static ApiRoute[] Groups(GroupService groups, GroupPauseService pauses) =>
    [
        ApiRoute.Async<FindCoordinatorRequest>(async (request, body) =>
        {
            var (coordinator, count, leader, term) = await groups.FindCoordinatorAsync(request, body.Group, body.TimeoutMs);
            request.Succeed(new FindCoordinatorResponse(coordinator, count, leader.BrokerId, term.Value, leader.ClientHost, leader.ClientPort));
        }),
        ApiRoute.Async<GroupHeartbeatRequest>(async (request, body) =>
        {
            var (epoch, assignment) = await groups.HeartbeatAsync(request, new(
                body.Group, body.MemberId, body.MemberEpoch, body.WaitMs, body.SessionMs,
                body.InstanceId, body.Rack, body.Topics, body.Pattern, body.Owned, body.KeepsOrder));
            request.Succeed(new GroupHeartbeatResponse(epoch, assignment));
        }),
        ApiRoute.Command<LeaveGroupRequest, LeaveGroupResponse>((request, body) =>
            groups.LeaveAsync(request, body.Group, body.MemberId, body.TimeoutMs)),
        ApiRoute.Async<CommitOffsetsRequest>(async (request, body) => request.Succeed(new CommitOffsetsResponse(
            await groups.CommitAsync(request, body.Group, body.MemberId, body.Offsets, body.TimeoutMs, transaction: body.Transaction.ToProducer())))),
        ApiRoute.Async<DescribeGroupRequest>(async (request, body) =>
        {
            var group = await groups.DescribeAsync(request, body.Group, body.TimeoutMs);
            var (state, epoch, members, offsets) = group;
            request.Succeed(new DescribeGroupResponse(state, epoch, members, offsets)
            {
                IsPaused = group.IsPaused,
                Waits = group.Waits.Count > 0 ? group.Waits : null,
            });
        }),
        ApiRoute.Async<ListGroupsRequest>(async (request, body) =>
        {
            var (coordinators, led, listed) = await groups.ListAsync(request);
            var withLetters = body.WantsLetterGroups ? DeadLetterService.ListGroups(request) : [];
            request.Succeed(new ListGroupsResponse(coordinators, led, listed) { LetterGroups = withLetters });
        }),
        ApiRoute.Command<DeleteGroupRequest, DeleteGroupResponse>((request, body) =>
            groups.DeleteAsync(request, body.Group, body.TimeoutMs)),
        ApiRoute.Command<PauseGroupRequest, PauseGroupResponse>((request, body) =>
            pauses.SetAsync(request, body.Group, body.IsPaused, body.TimeoutMs)),
    ];

    private static ApiRoute[] Subscriptions(SubscriptionService subscriptions, QueueService queues) =>
    [
        ApiRoute.Command<CreateSubscriptionRequest, CreateSubscriptionResponse>((request, body) =>
            subscriptions.CreateAsync(
                request,
                new(body.Name, body.Topic, body.Starts, body.TopicStarts, body.Settings) { Changes = body.Changes },
                body.TimeoutMs)),
        ApiRoute.Async<AlterSubscriptionRequest>(async (request, body) => request.Succeed(new AlterSubscriptionResponse(
            await subscriptions.AlterAsync(request, body.Name, body.Settings, body.TimeoutMs, body.Changes)))),
        ApiRoute.Command<DeleteSubscriptionRequest, DeleteSubscriptionResponse>((request, body) =>
            body.WithTopic
                ? queues.DeleteAsync(request, body.Name, body.TimeoutMs, body.IfUnused, body.IfEmpty)
                : subscriptions.DeleteAsync(request, body.Name, body.TimeoutMs)),
    ];

    private static ApiRoute[] Queues(SettleService settle, SeekService seek, PeekService peek, TraceService trace) =>
    [
        ApiRoute.Async<SettleRequest>(async (request, body) =>
        {
            var items = await RejectedRecords.PrepareAsync(
                request, body.Subscription, body.Topic, body.Items, body.DiscardsRejected, body.TimeoutMs);
            var result = await settle.SettleAsync(
                request, body.Subscription, new(body.Topic, body.Partition, body.TopicId), items, body.TimeoutMs,
                body.Transaction.ToProducer());
            RejectedRecords.CountDiscarded(request, body.Items, items, result.Errors);
            request.Succeed(new SettleResponse(result.Errors) { Outdated = result.Outdated });
        }),
        ApiRoute.Async<SeekRequest>(async (request, body) => request.Succeed(new SeekResponse(
            await seek.SeekAsync(
                request, body.Subscription, new(body.Topic, body.Partition, body.TopicId),
                new(body.Offset, body.SkipsEarlier, body.Source), body.TimeoutMs)))),
        ApiRoute.Async<PeekRequest>(async (request, body) =>
        {
            var (batches, records) = await peek.PeekAsync(
                request, body.Subscription, new(body.Topic, body.Partition), body.State, body.MaxRecords, body.MaxBytes,
                body.OffsetsOnly, body.Skip);
            request.Succeed(new PeekResponse(batches, records));
        }),
        ApiRoute.Async<TraceRecordRequest>(async (request, body) =>
        {
            var (events, next) = await trace.TraceAsync(request, body.Subscription, new(body.Topic, body.Partition), body.Offset, body.From);
            request.Succeed(new TraceRecordResponse(events, next));
        }),
    ];

    private static ApiRoute[] Topics(TopicService topics, TrimService trim) =>
    [
        ApiRoute.Async<CreateTopicRequest>(async (request, body) =>
        {
            var topic = await topics.CreateAsync(request, body.Name, body.Partitions, body.Replicas, body.Config, body.TimeoutMs);
            request.Succeed(new CreateTopicResponse(topic.Partitions.Length, topic.ReplicaCount));
        }),
        ApiRoute.Async<AlterTopicRequest>(async (request, body) => request.Succeed(new AlterTopicResponse(
            TopicConfigText.Format(await topics.AlterAsync(request, body.Name, body.TopicId, body.Config, body.TimeoutMs))))),
        ApiRoute.Command<DeleteTopicRequest, DeleteTopicResponse>((request, body) =>
            topics.DeleteAsync(request, body.Name, body.TopicId, body.TimeoutMs)),
        ApiRoute.Command<RetireTopicRequest, RetireTopicResponse>((request, body) =>
            topics.RetireAsync(request, body.Name, body.TopicId, body.TimeoutMs)),
        ApiRoute.Async<DescribeTopicRequest>(async (request, body) =>
        {
            var (topic, partitions) = await topics.DescribeAsync(request, body.Name);
            request.Succeed(new DescribeTopicResponse(topic.Name, topic.ReplicaCount, partitions)
            {
                Config = TopicConfigText.Format(topic.Config),
                TopicId = request.Caller.WantsIds ? topic.Id : Guid.Empty,
            });
        }),
        ApiRoute.Async<TrimPartitionRequest>(async (request, body) => request.Succeed(new TrimPartitionResponse(
            await trim.TrimAsync(
                request, new(body.Topic, body.Partition, body.TopicId), body.Offset, body.TimeoutMs,
                body.Transaction.ToProducer())))),
    ];

    private static ApiRoute[] Moves(MoveService moves) =>
    [
        ApiRoute.Async<MovePartitionRequest>(async (request, body) =>
        {
            var (brokers, isMoving) = await moves.MoveAsync(request, body.Topic, body.Partition, body.Brokers, body.TimeoutMs);
            request.Succeed(new MovePartitionResponse(brokers, isMoving));
        }),
        ApiRoute.Async<ListMovesRequest>(async (request, _) => request.Succeed(new ListMovesResponse(
            await moves.ListAsync(request)))),
        ApiRoute.Async<RebalanceRequest>(async (request, body) => request.Succeed(new RebalanceResponse(
            await moves.RebalanceAsync(request, body.Execute, body.TimeoutMs)))),
    ];

    private static ApiRoute[] Brokers(BrokerService brokers, StatusService status) =>
    [
        ApiRoute.Command<AlterBrokerRequest, AlterBrokerResponse>((request, body) =>
            brokers.AlterAsync(request, body.BrokerId, (BrokerState)body.State, body.TimeoutMs)),
        ApiRoute.Command<RemoveBrokerRequest, RemoveBrokerResponse>((request, body) =>
            brokers.RemoveAsync(request, body.BrokerId, body.TimeoutMs)),
        ApiRoute.Pooled<ListBrokersRequest>((request, _) =>
        {
            var (cluster, controller, version, listed, level) = brokers.List(request);
            request.Succeed(new ListBrokersResponse(cluster, controller, version, listed, level));
        }),
        ApiRoute.Async<ClusterStatusRequest>(async (request, body) =>
        {
            var (controller, listed, replicas, health, lacking) = await status.DescribeAsync(request, body.Topics, body.UnhealthyMax);
            var options = request.Services.Options;
            request.Succeed(new ClusterStatusResponse(
                options.ClusterName, options.BrokerId, BrokerVersion.Text, request.Services.UptimeMs, controller, listed, replicas)
            {
                // Some earlier clients reject fields that they do not know.
                TopicsLackingReplicas = request.Caller.WantsIds ? lacking : [],
                Health = health,
                Summary = body.Topics is null ? null : await SummaryReader.ReadAsync(request.Services),
                Details = body.WantsDetails ? await request.Services.StatusDetails.ReadAsync(request) : null,
            });
        }),
    ];

    private static ApiRoute[] Security(SecurityService security) =>
    [
        ApiRoute.Command<AlterSecurityRequest, AlterSecurityResponse>((request, body) =>
            security.AlterAsync(request, body.ChangeId, body.Change, body.TimeoutMs)),
        ApiRoute.Pooled<DescribeSecurityRequest>((request, body) => request.Succeed<DescribeSecurityResponse>(body.Section switch
        {
            SecuritySection.Users => new(security.ListUsers(request), [], []),
            SecuritySection.Acls => new([], security.ListAcls(request), []),
            SecuritySection.Quotas => new([], [], security.ListQuotas(request)),
            SecuritySection.AccessKeys => new([], [], []) { AccessKeys = security.ListAccessKeys(request) },
            _ => throw new BrokerException(ErrorCode.InvalidArgument, $"Section {body.Section} is unknown."),
        })),
    ];

    private static MetadataResponse ToResponse(ClientRequest request, ClusterView view) =>
        new(request.Services.Options.ClusterName, view.ControllerId, view.Version, view.Brokers, view.Topics);
}
