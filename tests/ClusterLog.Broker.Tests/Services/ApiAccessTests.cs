using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using static ClusterLog.Protocol.ErrorCode;

namespace ClusterLog.Broker.Tests.Services;

/// <summary>Every API as an anonymous, an unauthorized and an authorized caller. An API without a rule fails.</summary>
public sealed class ApiAccessTests(GuardedBroker broker) : IClassFixture<GuardedBroker>
{
    private const string Work = "Read Subscription s,Read Topic t";
    private const string Alter = "Alter Cluster *";
    private const string Describe = "Describe Cluster *";

    // An expected error comes from behind the authorization, and keeps the fixture unchanged.
    private static readonly Rule[] Rules =
    [
        Of(new MetadataRequest(["t"]), "Describe Topic t", inner: reply => reply.Body<MetadataResponse>().Topics[0].Error),
        Of(new WatchMetadataRequest(0, 0, ["t"], [], 0), "Describe Topic t", inner: reply => reply.Body<WatchMetadataResponse>().Metadata.Topics[0].Error),
        Of(new InitProducerRequest("p"), "Write Topic t"),
        Of(RawFrames.Produce("t", 0, RawFrames.Batch("x")), "Write Topic t"),
        Of(RawFrames.Fetch("t", 0, 0), "Read Topic t", inner: reply => reply.Body<FetchResponse>().Partitions[0].Error),
        Of(new ListOffsetsRequest([new("t", 0, -1)]), "Describe Topic t", inner: reply => reply.Body<ListOffsetsResponse>().Partitions[0].Error),
        Of(new GetRequest("t", 0, new([1]), 0), "Read Topic t", NotCompacted),
        Of(new CreateTopicRequest("new", 1, 1, 0), "Create Topic new"),
        Of(new AlterTopicRequest("t", 0, [new("retention.time", "7d")]), "AlterConfigs Topic t"),
        Of(new DeleteTopicRequest("none", 0), "Delete Topic none", UnknownTopic),
        Of(new DescribeTopicRequest("t"), "Describe Topic t"),
        Of(new ResizeTopicRequest("t", 0, 1, 0), "Alter Topic t"),
        Of(new TrimPartitionRequest("t", 0, 0, 0), "Delete Topic t"),
        Of(new FindCoordinatorRequest("g", 0), "Describe Group g"),
        Of(new GroupHeartbeatRequest("g", "m", 0, 0, 0, "", "", ["t"], "p.*", []), "Read Group g,Read Topic t,Read Topic p.+"),
        Of(new LeaveGroupRequest("g", "other", 0), "Read Group g"),
        Of(new CommitOffsetsRequest("h", "", 0, [new("t", 0, 0, 0, "")]), "Read Group h,Read Topic t"),
        Of(new DescribeGroupRequest("g", 0), "Describe Group g"),
        Of(new ListGroupsRequest(), "Describe Group g", inner: reply => reply.Body<ListGroupsResponse>().Groups.Count == 0 ? AccessDenied : None),
        Of(new DeleteGroupRequest("none", 0), "Delete Group none", UnknownGroup),
        Of(new CreateSubscriptionRequest("n", "p.#", [], [], 0), "Create Subscription n,Read Topic p.+,Read Topic p,Write Topic n.dead,Create Topic n.dead"),
        Of(new AlterSubscriptionRequest("s", [new("lease", "40s")], 0), "Alter Subscription s,Read Topic t"),
        Of(new DeleteSubscriptionRequest("none", 0), "Delete Subscription none", UnknownSubscription),
        Of(new DescribeSubscriptionsRequest(["s"]), "Describe Subscription s"),
        Of(new ReceiveRequest("s", [new("t", [0])], -1, 0, 1, 1000), Work),
        Of(new SettleRequest("s", "t", 0, 0, [new(0, 1, 0, SettleVerb.Redeliver, 0, "")]), Work + ",Alter Subscription s"),
        Of(new SeekRequest("s", "t", 0, 0, 0, false), "Alter Subscription s,Read Topic t"),
        Of(new PeekRequest("s", "t", 0, WorkState.Ready, 1, 1000), Work),
        Of(new TraceRecordRequest("s", "t", 0, 0, 0), Work),
        Of(new AlterCatalogRequest(5, [CatalogChange.Put(new(new("k", AclResourceType.Topic, "t", "n"), default))], 0), "Alter Topic t,Read Topic t"),
        Of(new ListCatalogRequest("seed", new("", 0, "")), "Describe Topic t", inner: reply => reply.Body<ListCatalogResponse>().Entries.Count == 0 ? AccessDenied : None),
        Of(new CreateQueueRequest("q", 1, 1, 1, [], [new("dead.letter.topic", "t")], [], 0, 0), "Create Subscription q,Read Topic q,Create Topic q,Write Topic t"),
        Of(new AttachQueueRequest("s", 0, 1, AttachmentRole.Consumer, 60_000, 0), "Read Subscription s"),
        Of(new CountQueueRequest("s", "t", 9, true, 0), "Alter Subscription s,Read Topic t", UnknownPartition),
        Of(new DeadLettersRequest("s", "t", 0, true, [new(0, 1)]),
            "Read Subscription s,Alter Subscription s,Read Topic t", UnknownSubscription),
        Of(new MovePartitionRequest("t", 0, [1], 0), Alter),
        Of(new ListMovesRequest(), Describe),
        Of(new RebalanceRequest(true, 0), Alter),
        Of(new AlterBrokerRequest(9, 1, 0), Alter, UnknownBroker),
        Of(new RemoveBrokerRequest(9, 0), Alter, UnknownBroker),
        Of(new ListBrokersRequest(), Describe),
        Of(new ClusterStatusRequest(), Describe),
        Of(new AlterSecurityRequest(7, new(SecurityAction.CreateUser, "v"), 0), Alter),
        Of(new DescribeSecurityRequest(SecuritySection.Users), Describe),
        Of(new InitTransactionRequest("x", 60_000, 1), "Write TransactionalId x"),
        Of(new AddToTransactionRequest("x", 0, 0, [new("t", [0])], [new("t", [0])], ["g"]), "Write TransactionalId x,Write Topic t,Read Topic t,Read Group g", ProducerFenced),
        Of(new EndTransactionRequest("x", 0, 0, true), "Write TransactionalId x", ProducerFenced),
        Of(new ListTransactionsRequest(), "Describe TransactionalId x", inner: reply => reply.Body<ListTransactionsResponse>().Transactions.Count == 0 ? AccessDenied : None),
        Of(new AbortTransactionRequest("x", 1), "Write TransactionalId x"),
        Of(new ExportClusterRequest(), Alter),
        Of(new ExportPartitionRequest("t", 0, default, ExportStep.End, 1), "Alter Cluster *,Read Topic t"),
        Of(new ExportRecordsRequest("t", 0, default, 0, 100), "Alter Cluster *,Read Topic t", inner: reply => reply.Body<FetchResponse>().Partitions[0].Error),
        Of(new RestoreClusterRequest(1, default, [], "", 0, false), Alter, InvalidArgument),
        Of(new ImportPartitionRequest("t", 0, default, 0, [], default, 0), Alter, InvalidArgument),
        Of(new ImportOffsetsRequest([new("g", "t", 0, 0, 0, "")]), Alter, InvalidArgument),
    ];

    public static TheoryData<string> Apis =>
        [.. ApiRegistry.All.Where(api => api.Key is not (ApiKey.Handshake or ApiKey.Authenticate)).Select(api => api.Key.ToString())];

    [Theory]
    [MemberData(nameof(Apis))]
    public async Task Api_NeedsEachOfItsRights(string api)
    {
        var rule = Assert.Single(Rules, rule => rule.Api.ToString() == api);
        await broker.Root.Admin.Catalog.ChangeAsync([CatalogChange.Put(new(new("seed", AclResourceType.Topic, "t"), default))], TestContext.Current.CancellationToken);
        await using var user = await broker.OpenAsync("u");
        foreach (var missing in rule.Rights)
        {
            await broker.GrantAsync([.. rule.Rights.Except([missing])]);
            Assert.Equal((missing, AccessDenied), (missing, await rule.CallAsync(user)));
        }

        await broker.GrantAsync(rule.Rights);
        foreach (var (mode, error) in new[] { (AuthenticationMode.Required, AuthenticationRequired), (AuthenticationMode.Optional, AccessDenied) })
        {
            broker.Host.Options.Authentication.Mode = mode;
            await using var anonymous = await broker.OpenAsync(null);
            Assert.Equal(error, await rule.CallAsync(anonymous));
        }

        Assert.Equal(rule.Expected, await rule.CallAsync(user));
        await broker.GrantAsync();
        Assert.Equal(AccessDenied, await rule.CallAsync(user));
    }

    [Fact]
    public async Task Transaction_OfALoggedInUser_CommitsRecordsAndAcks()
    {
        var token = TestContext.Current.CancellationToken;
        await broker.NewQueueAsync("own", "own");
        await broker.GrantAsync("Write TransactionalId own", "Write Topic own", "Read Topic own", "Read Subscription own");
        await using var client = broker.Client("u");
        await using var producer = client.CreateTransactionalProducer("own");
        await using var worker = client.OpenWorker("own");
        await using var transaction = await producer.BeginTransactionAsync(token);
        transaction.Ack(worker, Assert.Single(await worker.ReceiveAsync(1, cancellationToken: token)));
        await transaction.EnqueueAsync(new("own"), token);
        await transaction.CommitAsync(token);
        Assert.Equal(new Offset(1), Assert.Single(await worker.ReceiveAsync(9, cancellationToken: token)).Record.Offset);
    }

    private static Rule Of<T>(T request, string rights, ErrorCode expected = None, Func<RawReply, ErrorCode>? inner = null)
        where T : IRequest<T> => new(T.Api, rights.Split(','), expected, async client =>
        {
            var reply = await client.TryAskAsync(request);
            return reply.Error == None && inner is not null ? inner(reply) : reply.Error;
        });

    private sealed record Rule(ApiKey Api, string[] Rights, ErrorCode Expected, Func<RawClient, Task<ErrorCode>> CallAsync);
}
