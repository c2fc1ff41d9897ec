using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Commands;

/// <summary>COMMAND, which describes the command table.</summary>
internal static class CommandDescriptions
{
    private static readonly (CommandTraits Trait, string Name)[] Flags =
    [
        (Writes, "write"), (Reads, "readonly"), (Blocks, "blocking"), (BeforeLogin, "no_auth"),
        (NotInTransaction, "no_multi"),
    ];

    public static Command[] All { get; } =
    [
        new("command", 1, None, InfoAsync),
        new("command|info", -2, None, InfoAsync),
        Command.Immediate("command|count", 2, None, static (session, _) => session.Reply.Integer(Names(session).Count)),
        Command.Immediate("command|list", 2, None, List),

        // redis-cli falls back to its own help texts after an error, but not after an empty reply.
        Command.Immediate("command|docs", -2, None, static (_, _) =>
            throw new RedisException("ERR COMMAND DOCS is not supported")),
    ];

    private static List<string> Names(RedisSession session) =>
        [.. session.Gateway.Commands.All.Select(static command => command.Name.Split('|')[0]).Distinct()];

    private static void List(RedisSession session, Arguments arguments)
    {
        var names = Names(session);
        session.Reply.Array(names.Count);
        names.ForEach(name => session.Reply.Bulk(name));
    }

    private static async ValueTask InfoAsync(RedisSession session, Arguments arguments)
    {
        var all = Names(session);
        var count = arguments.Count > 2 ? arguments.Count - 2 : all.Count;
        session.Reply.Array(count);
        for (var index = 0; index < count; index++)
        {
            var name = arguments.Count > 2 ? arguments.Quote(index + 2).ToLowerInvariant() : all[index];
            Describe(session.Reply, name, session.Gateway.Commands.All);
            await session.SendPartAsync();
        }
    }

    private static void Describe(RespWriter reply, string name, IReadOnlyList<Command> table)
    {
        var command = table.FirstOrDefault(one => one.Name == name);
        var subcommands = table.Where(one => one.Name.StartsWith(name + '|', StringComparison.Ordinal)).ToList();
        if (command is null && subcommands.Count == 0)
        {
            reply.Null();
            return;
        }

        var flags = Array.FindAll(Flags, flag => command?.Has(flag.Trait) == true);
        var (first, last) = command?.Keys ?? default;
        reply.Array(10).Bulk(name).Integer(command?.Arity ?? -2).Set(flags.Length);
        Array.ForEach(flags, flag => reply.Simple(flag.Name));

        // Then the step between keys, ACL categories, tips and key specifications.
        reply.Integer(first).Integer(last).Integer(Math.Sign(first)).Set(0).Set(0).Set(0).Array(subcommands.Count);
        subcommands.ForEach(one => Describe(reply, one.Name, table));
    }
}
