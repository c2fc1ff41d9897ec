using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Keys;

/// <summary>EXPIRE, TTL and their variants.</summary>
internal static class ExpiryCommands
{
    public static Command[] All { get; } =
    [
        Set("expire", unitMs: 1000, isRelative: true),
        Set("pexpire", unitMs: 1, isRelative: true),
        Set("expireat", unitMs: 1000, isRelative: false),
        Set("pexpireat", unitMs: 1, isRelative: false),
        Get("ttl", unitMs: 1000, isRelative: true),
        Get("pttl", unitMs: 1, isRelative: true),
        Get("expiretime", unitMs: 1000, isRelative: false),
        Get("pexpiretime", unitMs: 1, isRelative: false),
        StreamLookup.Command("persist", 2, Writes, PersistAsync),
    ];

    /// <summary>Whether a command is an EXPIRE whose time has passed, so that it deletes its key at once.</summary>
    public static bool Deletes(RedisSession session, Command command, Arguments arguments)
    {
        long? now = command.Name switch
        {
            "expire" or "pexpire" => 0,
            "expireat" => NowMs(session) / 1000,
            "pexpireat" => NowMs(session),
            _ => null,
        };
        return now is not null && Arguments.TryParse(arguments[2], out var time) && time <= now;
    }

    private static Command Set(string name, long unitMs, bool isRelative) =>
        StreamLookup.Command(name, -3, Writes, async (session, arguments) =>
        {
            var isAllowed = ReadConditions(arguments);

            // Read once: a short TTL that passes during this command must expire the stream, and not act as DEL.
            var nowMs = NowMs(session);
            var atMs = ((Int128)arguments.Integer(2) * unitMs) + (isRelative ? nowMs : 0);
            var isSet = atMs >= long.MinValue && atMs <= long.MaxValue
                ? await TrySetAsync(session, arguments, (long)atMs, nowMs, isAllowed)
                : throw new RedisException($"ERR invalid expire time in '{name}' command");
            session.Reply.Integer(isSet ? 1 : 0);
        });

    private static Command Get(string name, long unitMs, bool isRelative) =>
        StreamLookup.Command(name, 2, Reads, async (session, arguments) =>
        {
            var (key, expiry) = await FindAsync(session, arguments, AclOperation.Describe);
            var ms = Math.Max(0, (expiry?.AtMs ?? 0) - (isRelative ? NowMs(session) : 0));
            var rounded = (long)(((Int128)ms + (unitMs / 2)) / unitMs);
            session.Reply.Integer(key is null ? -2 : expiry is null ? -1 : rounded);
        });

    private static async Task<bool> TrySetAsync(
        RedisSession session, Arguments arguments, long atMs, long nowMs, Func<long?, long, bool> isAllowed)
    {
        var (key, current) = await FindAsync(session, arguments, AclOperation.Delete);
        if (key is null || !isAllowed(current?.AtMs, atMs))
        {
            return false;
        }

        KeyCommands.RequireOwn(session, key);
        var lease = session.Lease;
        if (atMs <= nowMs)
        {
            await StreamLookup.TryDeleteAsync(lease.Client, key.Topic, session.Closing);
        }
        else if (current?.Covers(atMs) != true)
        {
            var entry = Expiry.At(atMs, nowMs).ToEntry(key.Topic);
            await lease.Client.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], session.Closing);
        }

        return true;
    }

    private static async ValueTask PersistAsync(RedisSession session, Arguments arguments)
    {
        var (key, expiry) = await FindAsync(session, arguments, AclOperation.Delete);
        if (expiry is not null)
        {
            var change = CatalogChange.Delete(ExpiryEntry.KeyOf(key!.Topic));
            await session.Lease.Client.Admin.Catalog.ChangeAsync([change], session.Closing);

            // The change also succeeds if the stream has expired just before it.
            await session.SyncAsync();
            (key, _) = await FindAsync(session, arguments, AclOperation.Delete);
        }

        session.Reply.Integer(key is null || expiry is null ? 0 : 1);
    }

    private static async Task<(StreamKey? Key, Expiry? Expiry)> FindAsync(
        RedisSession session, Arguments arguments, AclOperation operation) =>
        await KeyCommands.FindAsync(session, arguments, 2, operation) is [{ } key]
            ? (key, Expiry.Of(session.Gateway.Broker.Catalog.Find(ExpiryEntry.KeyOf(key.Topic))))
            : default;

    /// <summary>NX, XX, GT and LT, as a test of the current and the new time.</summary>
    private static Func<long?, long, bool> ReadConditions(Arguments arguments)
    {
        var given = Enumerable.Range(3, arguments.Count - 3)
            .Select(at => arguments.Quote(at).ToUpperInvariant() is var word and ("NX" or "XX" or "GT" or "LT")
                ? word
                : throw new RedisException($"ERR Unsupported option {arguments.Quote(at)}"))
            .ToHashSet();
        if (given.Count > 1 && given.Contains("NX"))
        {
            throw new RedisException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }

        return given.IsSupersetOf(["GT", "LT"])
            ? throw new RedisException("ERR GT and LT options at the same time are not compatible")
            : (current, next) => given.All(word => word switch
            {
                "NX" => current is null,
                "XX" => current is not null,
                "GT" => next > current,
                _ => !(next >= current),
            });
    }

    private static long NowMs(RedisSession session) =>
        session.Gateway.Broker.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
