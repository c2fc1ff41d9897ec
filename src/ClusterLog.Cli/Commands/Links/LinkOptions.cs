using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Cli.Commands.Links;

/// <summary>The options that define a link, which create, check and alter share.</summary>
internal sealed class LinkOptions
{
    private readonly Option<string[]?> _kafka = Addresses("--kafka", "Brokers of a Kafka source");
    private readonly Option<string[]?> _clusterLog = Addresses("--clusterlog", "Brokers of a ClusterLog source");
    private readonly Option<string[]> _topics = Patterns("--topic", "Copy these topics; * stands for any text");
    private readonly Option<string[]> _excludedTopics = Patterns("--exclude-topic", "Leave out these topics");
    private readonly Option<string[]> _groups = Patterns("--group", "Copy the offsets of only these groups");
    private readonly Option<string[]> _excludedGroups = Patterns("--exclude-group", "Leave out these groups");

    private readonly Option<long?> _bandwidth =
        Options.LongSize("--bandwidth", "Bytes per second for all brokers together, such as 50MiB; 0 is unlimited");

    private readonly Option<int?> _replicas =
        Options.Integer("--replicas", "Replicas of new mirror topics; 0 is the cluster's default", 0, 100);

    private readonly Option<bool> _noAcls = new("--no-acls") { Description = "Do not copy ACLs" };
    private readonly Option<bool> _noSchemas = new("--no-schemas") { Description = "Do not copy schemas" };

    private readonly Option<bool> _fence = new("--fence-source")
    {
        Description = "Make promoted topics read-only at a ClusterLog source; `--fence-source false` turns that off",
    };

    private readonly SourceOptions _source;
    private readonly Option[] _all;

    /// <summary>Adds the options to a command.</summary>
    public LinkOptions(CliHost host, Command command)
    {
        _source = new(host);
        _all =
        [
            _kafka, _clusterLog, _topics, _excludedTopics, _groups, _excludedGroups, _bandwidth, _replicas, _noAcls,
            _noSchemas, _fence, .. _source.CreateAll(),
        ];
        Array.ForEach(_all, command.Add);
    }

    public static Option<string[]> Patterns(string name, string description) =>
        new(name) { Description = $"{description}. Repeatable", HelpName = "PATTERN" };

    /// <summary>An unset shell variable must not turn off TLS, a login or a filter.</summary>
    public static void RequireValues(ParseResult parse, Option[] options)
    {
        var empty = Array.Find(
            options, option => parse.GetResult(option)?.Tokens.Any(static token => token.Value.Length == 0) == true);
        if (empty is not null)
        {
            throw new UsageException($"{empty.Name} needs a value.");
        }
    }

    public bool AreGiven(ParseResult parse) =>
        Array.Exists(_all, option => parse.GetResult(option) is { Implicit: false });

    /// <summary>Reads a whole definition.</summary>
    public async Task<(LinkDefinition Link, LinkSecrets Secrets)> ReadAsync(AccountRun run, string name)
    {
        RequireValues(run.Parse, _all);
        var protocol = ReadProtocol(run.Parse)
            ?? throw new UsageException("Give the source with --kafka HOST:PORT or --clusterlog HOST:PORT.");
        if (run.Parse.GetValue(_topics) is not [_, ..])
        {
            throw new UsageException("Give --topic with a name or a pattern, or --topic '*' for all topics.");
        }

        var (change, secrets) = await ReadChangeAsync(run);
        return (change(new(name, protocol, [], [])), secrets);
    }

    /// <summary>Reads the files and prompts once. The function changes what was given; an empty value clears.</summary>
    public async Task<(Func<LinkDefinition, LinkDefinition> Change, LinkSecrets Secrets)> ReadChangeAsync(
        AccountRun run)
    {
        var (change, secrets) = await _source.ReadChangeAsync(run);
        return (link => change(Apply(run.Parse, link)), secrets);
    }

    private LinkDefinition Apply(ParseResult parse, LinkDefinition link)
    {
        return link with
        {
            Protocol = ReadProtocol(parse) ?? link.Protocol,
            Bootstrap = List(_kafka!) ?? List(_clusterLog!) ?? link.Bootstrap,
            Topics = List(_topics) ?? link.Topics,
            ExcludedTopics = List(_excludedTopics) ?? link.ExcludedTopics,
            Groups = List(_groups) ?? link.Groups,
            ExcludedGroups = List(_excludedGroups) ?? link.ExcludedGroups,
            BytesPerSecond = parse.GetValue(_bandwidth) ?? link.BytesPerSecond,
            Replicas = parse.GetValue(_replicas) ?? link.Replicas,
            CopiesAcls = link.CopiesAcls && !parse.GetValue(_noAcls),
            CopiesSchemas = link.CopiesSchemas && !parse.GetValue(_noSchemas),
            FencesSource = parse.GetResult(_fence) is { Implicit: false } ? parse.GetValue(_fence) : link.FencesSource,
        };

        string[]? List(Option<string[]> option) => parse.GetValue(option) is [_, ..] given
            ? [.. given.Where(static text => text.Length > 0).Distinct()]
            : null;
    }

    private LinkProtocol? ReadProtocol(ParseResult parse) =>
        (parse.GetValue(_kafka) is [_, ..], parse.GetValue(_clusterLog) is [_, ..]) switch
        {
            (false, false) => null,
            (true, false) => LinkProtocol.Kafka,
            (false, true) => LinkProtocol.ClusterLog,
            _ => throw new UsageException("Give either --kafka or --clusterlog."),
        };

    public static Option<string[]?> Addresses(string name, string description) => Options.Create<string[]?>(
        name, "HOST:PORT,...", description, "a comma-separated list of HOST:PORT", GlobalOptions.TryParseBootstrap);
}
