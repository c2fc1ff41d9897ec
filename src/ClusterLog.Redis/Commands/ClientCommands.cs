using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Commands;

/// <summary>CLIENT: a connection's name and library, and the list of connections.</summary>
internal static class ClientCommands
{
    public const int NameBytesMax = 1024;

    public static Command[] All { get; } =
    [
        Command.Immediate("client|id", 2, None, static (session, _) => session.Reply.Integer(session.Id)),
        Command.Immediate("client|getname", 2, None, GetName),
        Command.Immediate("client|setname", 3, None, SetName),
        Command.Immediate("client|setinfo", 4, None, SetInfo),
        Command.Immediate("client|info", 2, None, static (session, _) => session.Reply.Verbatim(Describe(session))),
        Command.Immediate("client|list", -2, None, List),
        Command.Immediate("client|no-evict", 3, None, static (session, _) => session.Reply.Ok()),
        Command.Immediate("client|no-touch", 3, None, static (session, _) => session.Reply.Ok()),
        Command.Immediate("client|getredir", 2, None, static (session, _) => session.Reply.Integer(-1)),
        new("client|kill", -3, NotInTransaction, KillAsync),
    ];

    /// <summary>Reads a word that must fit into a line of CLIENT LIST.</summary>
    public static string ReadName(Arguments arguments, int index, string what) =>
        arguments[index].ContainsAnyExceptInRange((byte)'!', (byte)'~')
            ? throw new RedisException($"ERR {what} cannot contain spaces, newlines or special characters.")
            : arguments[index].Length > NameBytesMax
                ? throw new RedisException($"ERR {what} cannot be longer than {NameBytesMax} bytes.")
                : arguments.Text(index);

    private static void GetName(RedisSession session, Arguments arguments) =>
        _ = session.Name.Length == 0 ? session.Reply.Null() : session.Reply.Bulk(session.Name);

    private static void SetName(RedisSession session, Arguments arguments)
    {
        session.Name = ReadName(arguments, 2, "Client names");
        session.Reply.Ok();
    }

    private static void SetInfo(RedisSession session, Arguments arguments)
    {
        var (name, version) = session.Library;
        session.Library = arguments.Is(2, "LIB-NAME") ? (ReadName(arguments, 3, "lib-name"), version)
            : arguments.Is(2, "LIB-VER") ? (name, ReadName(arguments, 3, "lib-ver"))
            : throw new RedisException($"ERR Unrecognized option '{arguments.Quote(2)}'");
        session.Reply.Ok();
    }

    /// <summary>Closes a connection to this broker through the cluster's API, which audits that.</summary>
    private static async ValueTask KillAsync(RedisSession session, Arguments arguments)
    {
        var (gateway, connections) = (session.Gateway, session.Lease.Client.Admin.Connections);
        var caller = session.Lease.Caller;
        gateway.Broker.Authorize(
            caller, "CloseConnection", AclResourceType.Cluster, SecurityNames.Any, AclOperation.Alter);
        var address = arguments.Count switch
        {
            3 => arguments.Quote(2),
            4 when arguments.Is(2, "ADDR") => arguments.Quote(3),
            4 when arguments.Is(2, "ID") => gateway.Sessions.GetValueOrDefault(arguments.Integer(3))?.Address,
            _ => throw new RedisException("ERR CLIENT KILL takes one ID or ADDR"),
        };
        ConnectionFilter filter = new() { Protocol = ConnectionProtocol.Redis, Broker = new(gateway.Shared.BrokerId) };
        var found = (await connections.ListAsync(filter, session.Closing)).Connections
            .FirstOrDefault(one => one.Address == address && address != session.Address);
        await (found is null ? Task.CompletedTask : connections.CloseAsync(found.Id, "CLIENT KILL", session.Closing));
        _ = arguments.Count == 4 ? session.Reply.Integer(found is null ? 0 : 1)
            : found is null ? throw new RedisException("ERR No such client")
            : session.Reply.Ok();
    }

    /// <summary>Lists only the caller's own connections to this broker.</summary>
    private static void List(RedisSession session, Arguments arguments)
    {
        var sessions = session.Gateway.Sessions.Values.Where(one => one.Login.Lease?.User == session.Lease.User);
        if (arguments.Count == 4 && arguments.Is(2, "TYPE"))
        {
            var type = arguments.Text(3).ToUpperInvariant();
            sessions = type is "NORMAL" or "PUBSUB" or "MASTER" or "REPLICA" or "SLAVE"
                ? sessions.Where(one => type == (one.Subscriptions == default ? "NORMAL" : "PUBSUB"))
                : throw new RedisException($"ERR Unknown client type '{arguments.Quote(3)}'");
        }
        else if (arguments.Count > 3 && arguments.Is(2, "ID"))
        {
            var ids = Enumerable.Range(3, arguments.Count - 3)
                .Select(at => arguments.Integer(at, "ERR Invalid client ID"))
                .ToHashSet();
            sessions = sessions.Where(one => ids.Contains(one.Id));
        }
        else if (arguments.Count > 2)
        {
            throw RedisException.Syntax();
        }

        session.Reply.Verbatim(string.Concat(sessions.OrderBy(static one => one.Id).Select(Describe)));
    }

    /// <summary>Clients require all of Redis's fields. Those without a counterpart are 0.</summary>
    private static string Describe(RedisSession session)
    {
        var (time, (channels, patterns, shards)) = (session.Gateway.Time, session.Subscriptions);
        var user = session.Login.Lease?.User is null or SecurityNames.Anonymous
            ? Login.DefaultUser
            : Uri.EscapeDataString(session.Login.Lease?.User ?? "");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"id={session.Id} addr={session.Address} laddr={session.Ends.Local} fd=0 name={session.Name} "
            + $"age={(long)time.GetElapsedTime(session.ConnectedAt).TotalSeconds} "
            + $"idle={(long)time.GetElapsedTime(session.ActiveAt).TotalSeconds} "
            + $"flags={(session.Subscriptions == default ? 'N' : 'P')} db=0 sub={channels} psub={patterns} "
            + $"ssub={shards} multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 "
            + $"omem={session.Outbox.Length} tot-mem={session.Outbox.Length} events=r "
            + $"cmd={session.LastCommand?.Name ?? "NULL"} user={user} redir=-1 resp={(session.IsResp3 ? 3 : 2)} "
            + $"lib-name={session.Library.Name} lib-ver={session.Library.Version}\n");
    }
}
