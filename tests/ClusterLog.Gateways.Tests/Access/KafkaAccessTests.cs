using System.Buffers.Binary;
using System.Text;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using DotNext.Buffers;
using static ClusterLog.Kafka.Wire.KafkaError;

namespace ClusterLog.Gateways.Tests.Access;

[Trait("Category", "Sweep")]
public sealed class KafkaAccessTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Transact = "Write TransactionalId b-shop";
    private const string Commit = "Read Group b-shop, Read Topic b-shop";
    private const ConfigResourceType Topic = ConfigResourceType.Topic;

    private static readonly ConfigChange Unthrottle =
        new("leader.replication.throttled.rate", ConfigOperation.Delete, null);

    private static readonly string[] Refusals =
    [
        nameof(TopicAuthorizationFailed), nameof(GroupAuthorizationFailed), nameof(ClusterAuthorizationFailed),
        nameof(TransactionalIdAuthorizationFailed),
    ];

    private static readonly AccessTable Table = new(Refusals,
    [
        Of(_ => new ApiVersionsRequest("a", "1"), "") with { OpenBecause = "It comes before the login." },
        Of(_ => new SaslHandshakeRequest("SCRAM-SHA-256"), "") with { OpenBecause = "It starts a login." },
        Of(_ => new SaslAuthenticateRequest([]), "", IllegalSaslState) with { OpenBecause = "It is the login." },
        Of(_ => new DescribeClusterRequest(true), "") with { OpenBecause = "Every client needs the brokers." },
        Of(n => new MetadataRequest([new(Guid.Empty, n)], false, false, true), "Describe Topic b-shop"),
        Of(_ => new MetadataRequest(null, false, false, true), "Describe Topic b-shop", variant: "all") with
        {
            Lists = "b-shop",
        },
        Of(n => new ProduceRequest(null, -1, 60_000, [new(n, [new(0, Batch())])]), "Write Topic b-shop"),
        Of(n => Fetch(n, Guid.Empty), "Read Topic b-shop", version: 12),
        Of(n => new ListOffsetsRequest(-1, 0, [new(n, [new(0, -1, -1)])]), "Describe Topic b-shop"),
        Of(n => new OffsetForLeaderEpochRequest(-1, [new(n, [new(0, -1, 1)])]), "Describe Topic b-shop"),
        Of(n => new DeleteRecordsRequest([new(n, [new(0, 0)])], 60_000), "Delete Topic b-shop"),
        Of(n => new CreateTopicsRequest([new($"{n}-new", 1, 1, [], [])], 60_000, false), "Create Topic b-shop-new"),
        Of(n => new DeleteTopicsRequest([new(n, Guid.Empty)], [], 60_000), "Delete Topic b-shop") with
        {
            AdoptAsync = static admin => admin.DeleteSubscriptionAsync(AccessScene.Own),
        },
        Of(n => new CreatePartitionsRequest([new(n, 2, null)], 60_000, false), "Alter Topic b-shop"),
        Of(n => new DescribeConfigsRequest([new(Topic, n, null)], false), "DescribeConfigs Topic b-shop"),
        Of(_ => new DescribeConfigsRequest([new(ConfigResourceType.Broker, "1", null)], false),
            "DescribeConfigs Cluster *", variant: "broker"),
        Of(_ => new IncrementalAlterConfigsRequest([new(ConfigResourceType.Broker, "1", [Unthrottle])], false),
            "AlterConfigs Cluster *", variant: "broker"),
        Of(_ => new ListConfigResourcesRequest([ConfigResourceType.Broker]), "DescribeConfigs Cluster *"),
        Of(n => new AlterConfigsRequest([new(Topic, n, [new("retention.ms", "86400000")])], false),
            "AlterConfigs Topic b-shop"),
        Of(n => new IncrementalAlterConfigsRequest([new(Topic, n, [new("retention.ms", 0, "86400000")])], false),
            "AlterConfigs Topic b-shop"),
        Of(_ => new DescribeAclsRequest(1, null, AclPattern.Any, null, null, 1, AclPermission.Any),
            "Describe Cluster *") with { Lists = AccessCluster.User + "\u0002*" },
        Of(n => new CreateAclsRequest([Acl(n)]), "Alter Cluster *"),
        Of(n => new DeleteAclsRequest([AclBinding.Of(AccessScene.UserAcl with { ResourceName = n })]),
            "Alter Cluster *") with { Lists = "b-shop-user" },
        Of(n => new FindCoordinatorRequest("", 0, [n]), "Describe Group b-shop"),
        Of(n => new FindCoordinatorRequest("", 1, [n]), "Describe TransactionalId b-shop", variant: "transaction"),
        Of(_ => new ListGroupsRequest([], []), "Describe Group b-shop") with { Lists = "b-shop" },
        Of(n => new DescribeGroupsRequest([n], true), "Describe Group b-shop"),
        Of(n => new ConsumerGroupDescribeRequest([n], true), "Describe Group b-shop", GroupIdNotFound),
        Of(n => new DeleteGroupsRequest([n]), "Delete Group b-shop"),
        Of(n => Join($"{n}-classic", "", n), "Read Group b-shop-classic", MemberIdRequired),
        Of(n => new SyncGroupRequest(n, 1, "m", null, null, null, []), "Read Group b-shop", UnknownMemberId),
        Of(n => new HeartbeatRequest(n, 1, "m", null), "Read Group b-shop", UnknownMemberId),
        Of(n => new LeaveGroupRequest(n, "", [new("m", null, null)]), "Read Group b-shop", UnknownMemberId),
        Of(n => new ConsumerGroupHeartbeatRequest($"{n}-new", "m", 0, null, null, 60_000, [n], ".*", null, []),
            "Read Group b-shop-new, Describe Topic b-shop"),
        Of(n => new OffsetCommitRequest(n, -1, "", null, 0, [new(n, [new(0, 0, -1, 0, null)])]), Commit),
        Of(n => new OffsetFetchRequest("", null, [new(n, null, -1, null)], false), "Describe Group b-shop"),
        Of(n => new OffsetDeleteRequest(n, [new(n, [0])]), "Delete Group b-shop, Read Topic b-shop"),
        new(NameOf<ShareFetchRequest>(), $"{Commit}, Read Subscription b-shop", call => ShareAsync(call, records: 1)),
        new(NameOf<ShareAcknowledgeRequest>(), Commit, call => ShareAsync(call, records: 0)),
        Of(n => new ShareGroupHeartbeatRequest($"{n}-share", "m", 0, null, [n]),
            "Read Group b-shop-share, Read Topic b-shop"),
        Of(n => new ShareGroupDescribeRequest([n], true), "Describe Group b-shop", GroupIdNotFound),
        Of(n => new DescribeShareGroupOffsetsRequest([new($"{n}-idle", [new(n, [0])])]),
            "Describe Group b-shop-idle, Describe Topic b-shop"),
        Of(n => new AlterShareGroupOffsetsRequest($"{n}-idle", [new(n, [new(0, 0)])]),
            "Read Group b-shop-idle, Read Topic b-shop"),
        Of(n => new DeleteShareGroupOffsetsRequest(n, [new(n)]), "Delete Group b-shop", GroupIdNotFound),
        Of(n => new DescribeConfigsRequest([new(ConfigResourceType.Group, n, null)], false),
            "DescribeConfigs Group b-shop", variant: "group"),
        Of(n => new AlterConfigsRequest([new(ConfigResourceType.Group, n, [])], false),
            "AlterConfigs Group b-shop", variant: "group"),
        Of(_ => new InitProducerIdRequest(null, 0, -1, -1), "Write Topic b-shop") with { IsForAnyTenant = true },
        Of(n => new InitProducerIdRequest(n, 60_000, -1, -1), Transact, variant: "transactional"),
        InTransaction((n, id, epoch) => new AddPartitionsToTxnRequest(n, id, epoch, [new(n, [0])]),
            "Write Topic b-shop"),
        InTransaction((n, id, epoch) => new AddOffsetsToTxnRequest(n, id, epoch, n), "Read Group b-shop"),
        InTransaction(
            (n, id, epoch) => new TxnOffsetCommitRequest(n, n, id, epoch, -1, "", null, [new(n, [new(0, 0, -1, "")])]),
            Commit),
        InTransaction((n, id, epoch) => new EndTxnRequest(n, id, epoch, false), "Read Group b-shop"),
        Of(n => new DescribeProducersRequest([new(n, [0])]), "Read Topic b-shop"),
        Of(n => new DescribeTransactionsRequest([n]), "Describe TransactionalId b-shop"),
        Of(_ => new ListTransactionsRequest([], [], -1, null), "Describe TransactionalId b-shop") with
        {
            Lists = "b-shop",
        },
        Of(n => new WriteTxnMarkersRequest([new(1, 0, false, [new(n, [0])], 0, 0)]), "Alter Cluster *", InvalidRequest),
        .. KafkaAdminOperations.Rows,
    ]);

    public static TheoryData<string> Operations => Table.Names;

    [Fact]
    public void Table_CoversEveryApi() => Table.AssertCovers(cluster.Kafka.Apis.Values.Select(static api => api.Name));

    [Theory]
    [MemberData(nameof(Operations), DisableDiscoveryEnumeration = true)]
    public Task Api_NeedsItsRights_AndRevealsNoOtherName(string name) => Table.CheckAsync(cluster, name);

    [Fact]
    public async Task LookupByTopicId_WithoutDescribe_RevealsNoName()
    {
        var id = cluster.Host.Metadata.Snapshot.Topics["canary-topic"].Id;
        await cluster.GrantAsync([]);
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, ""));
        object[] requests =
        [
            new MetadataRequest([new(id, null)], false, false, true),
            new DeleteTopicsRequest([new(null, id)], [], 0),
            Fetch("", id),
        ];
        foreach (var request in requests)
        {
            await caller.AskAsync(request);
            Assert.Equal(nameof(TopicAuthorizationFailed), caller.Last.Code);
            Assert.DoesNotContain(AccessScene.Canary, caller.Last.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task DescribeGroups_OfMembersWithHiddenTopics_RevealsNoName()
    {
        await cluster.GrantAsync(["Read Group members+", "Read Topic canary+"]);
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, ""));
        var joined = (JoinGroupResponse)await caller.AskAsync(Join("members1", "", "canary-topic"), 3);
        await caller.AskAsync(
            new SyncGroupRequest("members1", joined.Generation, joined.MemberId, null, null, null, []));
        await caller.AskAsync(
            new ConsumerGroupHeartbeatRequest("members2", "m", 0, null, null, 60_000, [], "canary-topic", null, []));
        object[] requests =
        [
            new DescribeGroupsRequest(["members1"], false),
            new DescribeGroupsRequest(["members2"], false),
            new ConsumerGroupDescribeRequest(["members2"], false),
        ];
        foreach (var mayDescribe in new[] { true, false })
        {
            foreach (var request in requests)
            {
                await caller.AskAsync(request);
                var isShown = caller.Last.Text.Contains(AccessScene.Canary, StringComparison.Ordinal);
                Assert.Equal((Answer.Ok, mayDescribe), (caller.Last.Code, isShown));
            }

            await cluster.GrantAsync(["Read Group members+"]);
        }
    }

    [Fact]
    public async Task Transaction_OfALoggedInUser_IsFoundByItsPartitionsProducerId_AndHidesOtherTopics()
    {
        const string Id = "flink";
        await cluster.GrantAsync(["All TransactionalId flink", "All Topic flink"]);
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, ""));
        await caller.AskAsync(new CreateTopicsRequest([new(Id, 1, 1, [], [])], 60_000, false));
        var init = new InitProducerIdRequest(Id, 600_000, -1, -1);
        var (_, _, id, epoch) = await UntilOkAsync<InitProducerIdResponse>(init);
        await UntilOkAsync<object>(new AddPartitionsToTxnRequest(Id, id, epoch, [new(Id, [0])]));
        var batch = Batch();
        BinaryPrimitives.WriteInt64BigEndian(batch.AsSpan(43), id);
        BinaryPrimitives.WriteInt16BigEndian(batch.AsSpan(51), epoch);
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(53), 0);
        KafkaBatchHeader.Seal(batch, 1);
        await UntilOkAsync<object>(new ProduceRequest(Id, -1, 60_000, [new(Id, [new(0, batch)])]));

        var producers = await UntilOkAsync<DescribeProducersResponse>(new DescribeProducersRequest([new(Id, [0])]));
        var stored = Assert.Single(producers.Topics[0].Partitions[0].Producers).Id;
        var listed = await UntilOkAsync<ListTransactionsResponse>(new ListTransactionsRequest([], [stored], -1, null));
        await cluster.GrantAsync(["All TransactionalId flink"]);
        var described = await UntilOkAsync<DescribeTransactionsResponse>(new DescribeTransactionsRequest([Id]));
        await UntilOkAsync<object>(init);

        Assert.NotEqual(id, stored);
        Assert.Equal(new(Id, stored, "Ongoing"), Assert.Single(listed.Transactions));
        Assert.Equal(("Ongoing", 0), (described.Transactions[0].State, described.Transactions[0].Topics.Length));

        // New partitions and coordinators have no leader at first.
        async Task<T> UntilOkAsync<T>(object request)
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            var response = await caller.AskAsync(request);
            while (caller.Last.Code != Answer.Ok && await timer.WaitForNextTickAsync(timeout.Token))
            {
                response = await caller.AskAsync(request);
            }

            return (T)response;
        }
    }

    private static AclBinding Acl(string topic) =>
        AclBinding.Of(new("User:b-shop-user", AclResourceType.Topic, topic, AclOperation.Read));

    internal static FetchRequest Fetch(string topic, Guid id) =>
        new(-1, 0, 1, 1 << 20, 1, 0, -1, [new(topic, id, [new(0, -1, 0, -1, -1, 1 << 20)])], [], "");

    // The metadata is a subscription of the consumer protocol: version, one topic, no user data.
    internal static JoinGroupRequest Join(string group, string member, string topic)
    {
        byte[] metadata = [0, 0, 0, 0, 0, 1, 0, (byte)topic.Length, .. Encoding.ASCII.GetBytes(topic), 0, 0, 0, 0];
        const int Timeout = AccessCluster.SessionMs;
        return new(group, Timeout, Timeout, member, null, "consumer", [new("range", metadata)], null);
    }

    /// <summary>Fetches and acknowledges. Answers for the fetch, unless that asks for no records.</summary>
    private static async Task<Answer> ShareAsync(Call call, int records)
    {
        using var caller = await KafkaCaller.OpenAsync(call);
        var id = call.Cluster.Host.Metadata.Snapshot.Topics[AccessScene.Own].Id;
        var fetched = (ShareFetchResponse)await caller.AskAsync(
            new ShareFetchRequest(call.Name, "m", 0, 0, 1, 1 << 20, records, 1, 0, false, [new(id, [new(0, [])])], []));
        var answer = caller.Last;
        var offset = fetched.Topics.FirstOrDefault()?.Partitions[0].Acquired.FirstOrDefault()?.First ?? 0;
        AcknowledgedRange range = new(offset, offset, [records > 0 ? AcknowledgeType.Accept : AcknowledgeType.Gap]);
        await caller.AskAsync(new ShareAcknowledgeRequest(call.Name, "m", -1, false, [new(id, [new(0, [range])])]));
        return records > 0 ? answer : caller.Last;
    }

    internal static byte[] Batch()
    {
        using var output = new PoolingArrayBufferWriter<byte>();
        Assert.True(BatchExporter.TryExport(RawFrames.Batch("x"), 0, output));
        return output.WrittenMemory.ToArray();
    }

    private static string NameOf<T>() => "Kafka" + typeof(T).Name[..^"Request".Length];

    internal static Operation Of<T>(
        Func<string, T> request,
        string rights,
        KafkaError expected = None,
        string? variant = null,
        short? version = null)
        where T : notnull
    {
        return new(variant is null ? NameOf<T>() : $"{NameOf<T>()}: {variant}", rights, CallAsync)
        {
            Expected = expected == None ? Answer.Ok : $"{expected}",
        };

        async Task<Answer> CallAsync(Call call)
        {
            using var caller = await KafkaCaller.OpenAsync(call);
            await caller.AskAsync(request(call.Name), version);
            return caller.Last;
        }
    }

    /// <summary>Opens a transaction first, as far as the caller may, and then aborts it by starting again.</summary>
    private static Operation InTransaction<T>(Func<string, long, short, T> request, string rights)
        where T : notnull => new(NameOf<T>(), $"{Transact}, {rights}", async call =>
    {
        using var caller = await KafkaCaller.OpenAsync(call);
        var init = new InitProducerIdRequest(call.Name, 60_000, -1, -1);
        var (_, _, id, epoch) = (InitProducerIdResponse)await caller.AskAsync(init);
        if (typeof(T) == typeof(TxnOffsetCommitRequest) || typeof(T) == typeof(EndTxnRequest))
        {
            await caller.AskAsync(new AddOffsetsToTxnRequest(call.Name, id, epoch, call.Name));
        }

        var opened = caller.Last;
        await caller.AskAsync(request(call.Name, id, epoch));
        var answer = opened.Code == nameof(GroupAuthorizationFailed) ? opened : caller.Last;
        await caller.AskAsync(init);
        return answer;
    });
}
