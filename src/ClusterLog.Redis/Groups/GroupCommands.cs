using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Groups;

/// <summary>XGROUP, and the table of all commands about groups.</summary>
internal static class GroupCommands
{
    private static readonly Dictionary<string, string> Settings = new()
    {
        [SubscriptionSetting.FailuresMax] = "0",
        [SubscriptionSetting.DeadLetterTopic] = "none",
    };

    public static Command[] All { get; } =
    [
        StreamLookup.Command("xgroup|create", -5, Writes, CreateAsync),
        StreamLookup.Command("xgroup|setid", -5, Writes, SetPositionAsync),
        StreamLookup.Command("xgroup|destroy", 4, Writes, DestroyAsync),
        StreamLookup.Command("xgroup|createconsumer", 5, Writes, CreateConsumerAsync),
        StreamLookup.Command("xgroup|delconsumer", 5, Writes, DeleteConsumerAsync),
        StreamLookup.Command("xreadgroup", -7, Writes | Blocks, GroupRead.RunAsync) with { Keys = default },
        new("xack", -4, Writes | Deferred, PendingCommands.AckAsync) { Keys = (1, 1) },
        StreamLookup.Command("xpending", -3, Reads, PendingCommands.ListAsync),
        StreamLookup.Command("xclaim", -6, Writes, ClaimCommands.ClaimAsync),
        StreamLookup.Command("xautoclaim", -6, Writes, ClaimCommands.ScanAsync),
        StreamLookup.Command("xinfo|stream", -3, Reads, InfoCommands.StreamAsync),
        StreamLookup.Command("xinfo|groups", 3, Reads, InfoCommands.GroupsAsync),
        StreamLookup.Command("xinfo|consumers", 4, Reads, InfoCommands.ConsumersAsync),
    ];

    /// <summary>Workers send XGROUP CREATE at each start, so an existing group needs no right to create one.</summary>
    public static async Task<bool> IsOnlyToldBusyAsync(
        RedisSession session, StreamKey key, QueueName group, long? entriesRead)
    {
        var stored = group.ToStoredName();
        if (RightsToCreate(entriesRead).All(right => session.May(AclResourceType.Subscription, stored, right)))
        {
            return false;
        }

        await session.SyncAsync();
        return ConsumerGroup.SubscriptionOf(session, key, group.Name) is { } existing
            && session.MayDescribe(AclResourceType.Subscription, existing);
    }

    /// <summary>ENTRIESREAD sets the position of the group after its creation, so that right is checked too.</summary>
    public static void AuthorizeCreation(RedisSession session, StreamKey key, QueueName group, long? entriesRead)
    {
        var stored = group.ToStoredName();
        session.GroupNames.Add(stored, group.Name, key.Name);
        foreach (var right in RightsToCreate(entriesRead))
        {
            session.Authorize(AclResourceType.Subscription, stored, right);
        }
    }

    public static ChangeStep CreationStep(StreamKey key, QueueName group) =>
        new SubscriptionOptions { Settings = Settings }.ToStep(group.ToStoredName(), key.Topic);

    private static async ValueTask CreateAsync(RedisSession session, Arguments arguments)
    {
        var (createsStream, entriesRead) = ReadOptions(arguments, isCreate: true);
        var (key, name) = (StreamKey.Read(session, arguments, 2, AclOperation.Read), StreamNames.Read(arguments, 3));
        var given = new QueueName(name, key.Name);
        if (await IsOnlyToldBusyAsync(session, key, given, entriesRead))
        {
            throw Busy();
        }

        AuthorizeCreation(session, key, given, entriesRead);
        var stream = await session.FindAsync(key) ?? (createsStream ? null : throw NoKey());
        var after = ReadPosition(arguments);
        stream ??= await session.FindOrCreateAsync(key, CreationStep(key, given));
        var group = new ConsumerGroup(session, stream, name, given.ToStoredName());
        var start = await group.FindStartAsync(after);
        var isNew = ConsumerGroup.SubscriptionOf(session, key, name) is null && await TrySubscribeAsync(group, start);
        await KeepNameAsync(session, given);
        if (isNew && entriesRead is not null)
        {
            await group.SetPositionAsync(start, entriesRead);
        }

        _ = isNew ? session.Reply.Ok() : throw Busy();
    }

    private static AclOperation[] RightsToCreate(long? entriesRead) =>
        entriesRead is null ? [AclOperation.Create] : [AclOperation.Create, AclOperation.Alter];

    private static async Task<bool> TrySubscribeAsync(ConsumerGroup group, Offset start)
    {
        var (session, topic) = (group.Session, group.Stream.Key.Topic);
        var from = start.Value == 0 ? StartPosition.Earliest : StartPosition.AtOffset(start.Value);
        try
        {
            await session.Lease.Client.Admin.CreateSubscriptionAsync(
                group.Subscription, topic, new() { From = from, Settings = Settings }, session.Closing);
            return true;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.OffsetOutOfRange && start.Value > 0)
        {
            // A trim has just passed the start.
            return await TrySubscribeAsync(group, default);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.SubscriptionAlreadyExists)
        {
            await session.SyncAsync();
            return (session.Gateway.Broker.FindSubscription(group.Subscription)?.Topic ?? topic) == topic
                ? false
                : throw new RedisException($"ERR Subscription '{group.Subscription}' exists for another topic");
        }
    }

    /// <summary>Records a name that the stored one does not show, also after an interrupted attempt.</summary>
    private static async Task KeepNameAsync(RedisSession session, QueueName given)
    {
        if (QueueNameEntry.For(given) is [var entry] && session.Gateway.Broker.Catalog.Find(entry.Key) is null)
        {
            // The group works without it, and a conflict means that another connection has recorded it.
            Task keeping = session.Lease.Client.Admin.Catalog.ChangeAsync(
                [CatalogChange.Put(entry, CatalogChange.Absent)], session.Closing);
            await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async ValueTask SetPositionAsync(RedisSession session, Arguments arguments)
    {
        var (_, entriesRead) = ReadOptions(arguments, isCreate: false);
        var group = await RequireAsync(session, arguments, AclOperation.Alter);
        await group.SetPositionAsync(await group.FindStartAsync(ReadPosition(arguments)), entriesRead);
        session.Reply.Ok();
    }

    private static async ValueTask DestroyAsync(RedisSession session, Arguments arguments)
    {
        var key = StreamKey.Read(session, arguments, 2, AclOperation.Describe);
        var group = await ConsumerGroup.FindAsync(session, key, StreamNames.Read(arguments, 3), AclOperation.Delete);
        if (group is not null && group.Subscription != QueueNames.Of(group.Name, key.Name))
        {
            throw new RedisException($"ERR {ResourceOwner.DescribeForeign("subscription", group.Subscription)}");
        }

        if (group is not null)
        {
            await session.Lease.Client.Admin.DeleteSubscriptionAsync(group.Subscription, session.Closing);
        }

        session.Reply.Integer(group is not null ? 1 : await session.FindAsync(key) is null ? throw NoKey() : 0);
    }

    private static async ValueTask CreateConsumerAsync(RedisSession session, Arguments arguments)
    {
        var (group, name) = (await RequireAsync(session, arguments, AclOperation.Read), StreamNames.Read(arguments, 4));
        var isNew = await group.Pending.CreateConsumerAsync(group.Subscription, group.Partition, name, session.Closing);
        session.Reply.Integer(isNew ? 1 : 0);
    }

    private static async ValueTask DeleteConsumerAsync(RedisSession session, Arguments arguments)
    {
        var group = await RequireAsync(session, arguments, AclOperation.Alter);
        var name = StreamNames.Read(arguments, 4);
        var held = await group.Pending.DeleteConsumerAsync(group.Subscription, group.Partition, name, session.Closing);
        session.Reply.Integer(held);
    }

    private static async Task<ConsumerGroup> RequireAsync(RedisSession session, Arguments arguments, AclOperation right)
    {
        var (key, name) = (StreamKey.Read(session, arguments, 2, AclOperation.Read), StreamNames.Read(arguments, 3));
        return await ConsumerGroup.FindAsync(session, key, name, right)
            ?? throw (await session.FindAsync(key) is null ? NoKey() : ConsumerGroup.Missing(key, name));
    }

    /// <summary>The id of the last entry that counts as delivered.</summary>
    private static RecordId ReadPosition(Arguments arguments) => arguments[4] switch
    {
        [(byte)'$'] => RecordId.Max,
        [(byte)'-' or (byte)'+'] when arguments.Is(1, "SETID") => StreamIds.ParseBound(arguments[4], isEnd: false).Id,
        var id => StreamIds.Parse(id),
    };

    public static (bool CreatesStream, long? EntriesRead) ReadOptions(Arguments arguments, bool isCreate)
    {
        var (createsStream, entriesRead) = (false, -1L);
        for (var at = 5; at < arguments.Count; at++)
        {
            if (isCreate && arguments.Is(at, "MKSTREAM"))
            {
                createsStream = true;
                continue;
            }

            entriesRead = arguments.Is(at, "ENTRIESREAD") && at + 1 < arguments.Count
                ? arguments.Integer(++at)
                : throw RedisException.Subcommand(arguments);
        }

        return entriesRead < -1
            ? throw new RedisException("ERR value for ENTRIESREAD must be positive or -1")
            : (createsStream, entriesRead < 0 ? null : entriesRead);
    }

    private static RedisException Busy() => new("BUSYGROUP Consumer Group name already exists");

    private static RedisException NoKey() => new(
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM "
        + "option to create an empty stream automatically.");
}
