using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>
/// Writes a command's reply to <see cref="RedisSession.Reply"/>, or throws a <see cref="RedisException"/> or a
/// ClusterLogException, which replaces what it has written.
/// </summary>
internal delegate ValueTask CommandHandler(RedisSession session, Arguments arguments);

/// <summary>A row of the <see cref="CommandTable"/>.</summary>
/// <param name="Name">In lower case. A subcommand is <c>client|id</c>.</param>
/// <param name="Arity">The number of words with the name, or a minimum if it is negative.</param>
internal sealed record Command(string Name, int Arity, CommandTraits Traits, CommandHandler Handler)
{
    /// <summary>The positions of its first and last key, for COMMAND. -1 is the last word.</summary>
    public (int First, int Last) Keys { get; init; }

    /// <summary>A command that never waits.</summary>
    public static Command Immediate(
        string name, int arity, CommandTraits traits, Action<RedisSession, Arguments> handler) =>
        new(name, arity, traits, (session, arguments) =>
        {
            handler(session, arguments);
            return default;
        });

    public bool Has(CommandTraits trait) => (Traits & trait) != 0;
}
