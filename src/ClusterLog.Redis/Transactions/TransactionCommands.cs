using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Transactions;

/// <summary>MULTI, EXEC and DISCARD. See <see cref="Multi"/>.</summary>
internal static class TransactionCommands
{
    public static Command[] All { get; } =
    [
        Command.Immediate("multi", 1, NotQueued, static (session, _) =>
        {
            session.GetState(static session => new Multi(session)).Open();
            session.Reply.Ok();
        }),
        new("exec", 1, NotQueued, static (session, _) => Require(session, "EXEC").ExecuteAsync()),
        Command.Immediate("discard", 1, NotQueued, static (session, _) =>
        {
            Require(session, "DISCARD").Clear();
            session.Reply.Ok();
        }),
        Command.Immediate("watch", -2, NotQueued, static (_, _) =>
            throw new RedisException("ERR WATCH is not supported: transactions have no conditions")),
        Command.Immediate("unwatch", 1, None, static (session, _) => session.Reply.Ok()),
    ];

    private static Multi Require(RedisSession session, string command) =>
        session.FindState<Multi>() is { IsOpen: true } multi
            ? multi
            : throw new RedisException($"ERR {command} without MULTI");
}
