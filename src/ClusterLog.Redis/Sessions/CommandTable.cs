using System.Text;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>Finds commands by name, without allocating. Immutable.</summary>
internal sealed class CommandTable
{
    /// <summary>Each key or channel becomes several objects, however short it is.</summary>
    public const int WordsMax = 100_000;

    /// <summary>Ids and fields are cheaper. Redis 6 has this limit for all commands.</summary>
    public const int StreamWordsMax = 1 << 20;

    private const int NameLengthMax = 32;

    /// <summary>Null for a name that has only subcommands.</summary>
    private readonly Dictionary<string, Command?> _commands = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, Command?>.AlternateLookup<ReadOnlySpan<char>> _lookup;

    public CommandTable(IReadOnlyList<Command> commands)
    {
        var families = commands.Where(static one => one.Name.Contains('|', StringComparison.Ordinal))
            .GroupBy(static one => one.Name.Split('|')[0], static one => one.Name.ToUpperInvariant().Replace('|', ' '));
        All = [.. commands, .. families.Select(static family => Help(family.Key, [.. family]))];
        _lookup = _commands.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var command in All)
        {
            _commands.TryAdd(command.Name.Split('|')[0], null);
            _commands[command.Name] = command;
        }
    }

    public IReadOnlyList<Command> All { get; }

    /// <summary>Fails for an unknown command and for a wrong number of arguments.</summary>
    public Command Find(Arguments arguments)
    {
        Span<char> name = stackalloc char[(2 * NameLengthMax) + 1];
        var length = Widen(arguments[0], name);
        if (name[..length].Contains('|') || !_lookup.TryGetValue(name[..length], out var known, out var command))
        {
            throw new RedisException(
                $"ERR unknown command '{arguments.Quote(0)}': ClusterLog serves streams and Pub/Sub channels, "
                + "without other data types or scripts");
        }

        if (arguments.Count > 1 && command is null or { Arity: 1 })
        {
            name[length++] = '|';
            length += Widen(arguments[1], name[length..]);
            command = _lookup.TryGetValue(name[..length], out var subcommand) ? subcommand : command
                ?? throw new RedisException(
                    $"ERR unknown subcommand '{arguments.Quote(1)}'. Try {known.ToUpperInvariant()} HELP.");
        }

        var wordsMax = known.StartsWith('x') ? StreamWordsMax : WordsMax;
        if (arguments.Count > wordsMax)
        {
            throw new RedisException($"ERR too many arguments for '{known}' command: it can have {wordsMax} words");
        }

        var arity = command?.Arity ?? throw RedisException.Arity(known);
        var fits = arity < 0 ? arguments.Count >= -arity : arguments.Count == arity;
        return fits ? command : throw RedisException.Arity(command.Name);
    }

    private static Command Help(string name, List<string> subcommands) =>
        Command.Immediate($"{name}|help", 2, CommandTraits.None, (session, _) =>
        {
            session.Reply.Array(subcommands.Count);
            subcommands.ForEach(line => session.Reply.Simple(line));
        });

    private static int Widen(ReadOnlySpan<byte> word, Span<char> name) =>
        word.Length > NameLengthMax ? 0 : Encoding.Latin1.GetChars(word, name);
}
