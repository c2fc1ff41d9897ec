using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Commands;

/// <summary>The handshake, the login and the other commands about the connection itself.</summary>
internal static class ConnectionCommands
{
    public static Command[] All { get; } =
    [
        new("hello", -1, BeforeLogin | NotInTransaction, HelloAsync),
        new("auth", -2, BeforeLogin | NotInTransaction, AuthAsync),
        new("reset", 1, BeforeLogin | WhileSubscribed | NotQueued, ResetAsync),
        Command.Immediate("quit", -1, BeforeLogin | WhileSubscribed | NotQueued, Quit),
        Command.Immediate("ping", -1, WhileSubscribed, Ping),
        Command.Immediate("echo", 2, None, static (session, arguments) => session.Reply.Bulk(arguments[1])),
        Command.Immediate("select", 2, None, Select),
    ];

    private static async ValueTask HelloAsync(RedisSession session, Arguments arguments)
    {
        var version = arguments.Count == 1
            ? (session.IsResp3 ? 3 : 2)
            : arguments.Integer(1, "ERR Protocol version is not an integer or out of range");
        if (version is not (2 or 3))
        {
            throw new RedisException("NOPROTO unsupported protocol version");
        }

        var (userAt, name) = (0, session.Name);
        for (var at = 2; at < arguments.Count; at++)
        {
            if (arguments.Is(at, "AUTH") && at + 2 < arguments.Count)
            {
                (userAt, at) = (at + 1, at + 2);
            }
            else
            {
                name = arguments.Is(at, "SETNAME") && at + 1 < arguments.Count
                    ? ClientCommands.ReadName(arguments, ++at, "Client names")
                    : throw new RedisException($"ERR Syntax error in HELLO option '{arguments.Quote(at)}'");
            }
        }

        if (userAt > 0)
        {
            await LogInAsync(session, arguments.Text(userAt), arguments.Text(userAt + 1));
        }
        else if (session.Login is { Lease: null, Certificate: not null })
        {
            await session.Login.WithoutSecretAsync(session.Closing);
        }
        else if (session.Login.Lease is null && session.Gateway.Shared.RequiresLogin)
        {
            throw new RedisException("NOAUTH HELLO needs a login. Send AUTH first, or HELLO 3 AUTH <user> <password>");
        }

        (session.Name, session.Reply.IsResp3) = (name, version == 3);
        session.Reply.Map(7)
            .Bulk("server").Bulk("redis")
            .Bulk("version").Bulk(RedisOptions.Version)
            .Bulk("proto").Integer(version)
            .Bulk("id").Integer(session.Id)
            .Bulk("mode").Bulk("standalone")
            .Bulk("role").Bulk("master")
            .Bulk("modules").Array(0);
    }

    private static async ValueTask AuthAsync(RedisSession session, Arguments arguments)
    {
        var user = arguments.Count switch
        {
            2 => Login.DefaultUser,
            3 => arguments.Text(1),
            _ => throw RedisException.Syntax(),
        };
        await LogInAsync(session, user, arguments.Text(arguments.Count - 1));
        session.Reply.Ok();
    }

    private static async Task LogInAsync(RedisSession session, string user, string secret)
    {
        var before = session.Login.Lease?.User;
        await session.Login.WithSecretAsync(user, secret, session.Closing);
        if (before != session.Lease.User)
        {
            // The subscriptions were authorized for someone else.
            await session.ClearStatesAsync();
        }
    }

    private static async ValueTask ResetAsync(RedisSession session, Arguments arguments)
    {
        await session.ClearStatesAsync();
        session.Login.Dispose();
        (session.Name, session.Reply.IsResp3) = ("", false);
        session.Reply.Simple("RESET");
    }

    private static void Quit(RedisSession session, Arguments arguments)
    {
        session.IsQuitting = true;
        session.Reply.Ok();
    }

    private static void Ping(RedisSession session, Arguments arguments) => _ = arguments.Count switch
    {
        > 2 => throw RedisException.Arity("ping"),
        var count when session.IsSubscribedInResp2 =>
            session.Reply.Array(2).Bulk("pong").Bulk(count == 2 ? arguments[1] : default),
        2 => session.Reply.Bulk(arguments[1]),
        _ => session.Reply.Simple("PONG"),
    };

    private static void Select(RedisSession session, Arguments arguments) => _ = arguments.Integer(1) == 0
        ? session.Reply.Ok()
        : throw new RedisException("ERR DB index is out of range: ClusterLog has only database 0");
}
