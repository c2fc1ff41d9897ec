using System.Text;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>A Kinesis stream: any topic, and what the catalog says about it.</summary>
internal sealed record DataStream(LocalTopic Topic, KinesisResource Resource, ShardMap Shards)
{
    public const string OnDemand = "ON_DEMAND";
    public const string Provisioned = "PROVISIONED";
    public const string ByPartitionKey = "USER_PARTITION_KEY";
    public const int RetentionHoursMax = 8760;

    /// <summary>What a record's encoding and a trace header add to its key and data, at most.</summary>
    public const int RecordOverheadBytes = 512;

    public string Name => Topic.Name;

    public string Mode => Resource.Definition.Get("StreamMode", Provisioned);

    public string Distribution => Resource.Definition.Get("RecordDistributionStrategy", ByPartitionKey);

    public string Encryption => Resource.Definition.Get("EncryptionType", "NONE");

    /// <summary>Rounded up. A topic that keeps its records forever has Kinesis's maximum.</summary>
    public long RetentionHours => Topic.RetentionMs is { } milliseconds
        ? (long)Math.Ceiling((double)milliseconds / TimeSpan.MillisecondsPerHour)
        : RetentionHoursMax;

    /// <summary>The limit on a record's partition key and data together.</summary>
    public int RecordBytesMax => Math.Max(0, Topic.RecordBytesMax - RecordOverheadBytes);

    /// <summary>The stream that the request names with StreamName, StreamARN or both.</summary>
    public static Task<DataStream> OfAsync(AwsCall call, AclOperation right = AclOperation.Describe) =>
        GetAsync(call, NameIn(call.Input) ?? throw AwsException.Missing("StreamName or StreamARN"), right);

    /// <summary>Checks the right first, so that a denial does not reveal whether the stream exists.</summary>
    public static async Task<DataStream> GetAsync(AwsCall call, string name, AclOperation right)
    {
        if (!TopicName.IsValid(name))
        {
            throw KinesisErrors.Constraint("StreamName", "satisfy regular expression pattern: [a-zA-Z0-9_.-]+");
        }

        call.Authorize(name, right);

        // Another broker may have just created it.
        var stream = Find(call.Broker, name) ?? (await call.Broker.TrySyncAsync()
            ? Find(call.Broker, name) ?? throw NotFound(call, name)
            : throw new AwsException("ServiceUnavailable", "The broker cannot reach the cluster's metadata.", 503));
        call.CheckTransport(stream.Resource.Policy, right);
        return stream;
    }

    /// <summary>Reads the broker's metadata, without checking ACLs.</summary>
    public static DataStream? Find(ILocalBroker broker, string name)
    {
        if (broker.DescribeTopic(name) is not { } topic)
        {
            return null;
        }

        var catalog = broker.Catalog;
        return new(topic, KinesisResource.OfStream(catalog, name), ShardMap.Of(topic, catalog));
    }

    /// <summary>The streams that the caller may describe.</summary>
    public static IEnumerable<string> Names(AwsCall call) => call.Broker.TopicNames
        .Where(static name => RouteTopics.SourceOf(name) is null)
        .Where(name => call.Broker.Allows(call.Lease.Caller, AclResourceType.Topic, name, AclOperation.Describe));

    /// <summary>Null if the request has neither StreamName nor StreamARN.</summary>
    public static string? NameIn(Parameters input)
    {
        var (name, arn) = (input["StreamName"].Text, input["StreamARN"].Text);
        if (arn is null)
        {
            return name;
        }

        var inArn = Arn.Resource(arn, "kinesis")?.Split('/') is ["stream", var found]
            ? found
            : throw KinesisErrors.Constraint("StreamARN", "be the ARN of a stream");
        return name is null || name == inArn
            ? inArn
            : throw KinesisErrors.Invalid($"StreamName {name} and StreamARN {arn} name different streams.");
    }

    public static AwsException NotFound(AwsCall call, string name) =>
        KinesisErrors.NotFound($"Stream {name} under account {call.Names.AccountId} not found.");

    public string ArnFor(AwsCall call) => call.Arn("kinesis", "stream/" + Name);

    /// <summary>The shards as this broker knows them now, which may be later than <see cref="Shards"/>.</summary>
    public ShardMap CurrentShards(ILocalBroker broker) =>
        broker.DescribeTopic(Name) is { } topic && topic.Id == Topic.Id ? ShardMap.Of(topic, broker.Catalog) : Shards;

    /// <summary>The shard that the request names.</summary>
    public async Task<Shard> ShardInAsync(AwsCall call)
    {
        var id = call.Input["ShardId"].Required;
        if (Shards.Find(id) is { } known)
        {
            return known;
        }

        // Another broker may have just listed it.
        await call.Broker.TrySyncAsync();
        return CurrentShards(call.Broker).Find(id) ?? throw KinesisErrors.NotFound(
            $"Shard {id} in stream {Name} under account {call.Names.AccountId} does not exist");
    }

    /// <summary>Fails if the request's StreamCreationTimestamp is that of an earlier stream of this name.</summary>
    public void CheckCreationTime(AwsCall call)
    {
        if (call.Input["StreamCreationTimestamp"] is { IsPresent: true } given
            && given.Milliseconds(call.Request) / 1000 != Resource.Created.ToUnixTimeSeconds())
        {
            throw NotFound(call, Name);
        }
    }

    /// <summary>Makes the call's client know the topic, with all of its partitions.</summary>
    public async Task FollowAsync(AwsCall call)
    {
        await call.FollowAsync(Name);
        await call.Lease.Client.RefreshIfGrownAsync(Name, Topic.Partitions, call.Aborted);
    }

    /// <summary>
    /// Prepares for writing or reading. The first use records the shard count, which fixes the hash key ranges and
    /// makes the brokers refuse more partitions, except by a growth or by force.
    /// </summary>
    public async Task OpenAsync(AwsCall call)
    {
        await FollowAsync(call);
        if (call.Catalog.Find(ShardMap.KeyOf(Name)) is not null)
        {
            return;
        }

        var count = Encoding.UTF8.GetBytes($"{Shards.OpenCount}");
        var entry = new CatalogEntry(ShardMap.KeyOf(Name), count) { OwnerTopic = Name };
        try
        {
            await call.Broker.ChangeCatalogAsync([CatalogChange.Put(entry, CatalogChange.Absent)], call.Aborted);
        }
        catch (ClusterLogException error) when (error.Code != ErrorCode.UnknownTopic)
        {
            // Another request was first, or the next one tries again. A full catalog or disk must not stop readers.
        }
    }
}
