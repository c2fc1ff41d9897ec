using System.CommandLine;
using System.Text.Json;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary>The options that describe rules in <c>acl add</c> and <c>acl remove</c>.</summary>
internal sealed class AclOptions
{
    private static readonly string OperationNames = string.Join(", ", Enum.GetNames<AclOperation>());

    private readonly Argument<string> _principal = new("PRINCIPAL") { Description = "A user name, Role:NAME, or '*' for everyone", HelpName = "PRINCIPAL" };
    private readonly Option<string[]> _topics = Names("topic");
    private readonly Option<string[]> _groups = Names("group");
    private readonly Option<string[]> _subscriptions = Names("subscription");
    private readonly Option<string[]> _subjects = Names("subject");
    private readonly Option<string[]> _channels = Names("channel");
    private readonly Option<string[]> _transactionalIds =
        new("--transactional-id") { Description = "A transactional id, 'PREFIX*' or '*'. Repeatable", HelpName = "ID" };

    private readonly Option<bool> _cluster = new("--cluster") { Description = "Apply to the cluster" };
    private readonly Option<string[]> _operations = new("--operation") { Description = $"{OperationNames}. Repeatable", HelpName = "NAME" };
    private readonly Option<bool> _producer = new("--producer") { Description = "Write on the topics, subjects and transactional ids" };
    private readonly Option<bool> _consumer = new("--consumer") { Description = "Read on the topics, groups and subjects" };
    private readonly Option<bool> _worker = new("--worker") { Description = "Read on the topics, subscriptions and subjects" };
    private readonly Option<bool> _deny = new("--deny") { Description = "Deny instead of allow" };
    private readonly Option<string?> _host = Options.Text("--host", "IP", "Apply only to clients at this address");
    private readonly Option<string?> _virtualHost =
        VirtualHostOption.Create("AMQP virtual host of the topics and subscriptions, whose names can then have commas");

    public AclOptions(Command command)
    {
        command.Add(_principal);
        Array.ForEach<Option>([_topics, _groups, _subscriptions, _transactionalIds, _cluster, _operations, _producer, _consumer, _worker, _deny, _host], command.Add);
        command.Add(_virtualHost);
        command.Add(_subjects);
        command.Add(_channels);
    }

    /// <summary>Reads the rules, with stored names in place of the given names of queues.</summary>
    /// <param name="existing">Rules to keep as typed, so that one that was stored unresolved can be removed.</param>
    public AclEntry[] Resolve(AccountRun run, IReadOnlyList<AclEntry> existing)
    {
        var (names, virtualHost) = (run.Context.Names.Translator, run.Parse.GetValue(_virtualHost));
        try
        {
            return Array.ConvertAll(
                Read(run.Parse),
                acl => virtualHost is null && existing.Contains(acl) ? acl : names.Resolve(acl, virtualHost));
        }
        catch (ArgumentException error)
        {
            throw new UsageException(error.Message);
        }
    }

    public AclEntry[] Read(ParseResult parse)
    {
        var (producer, consumer, worker) = (parse.GetValue(_producer), parse.GetValue(_consumer), parse.GetValue(_worker));
        var (topics, subscriptions) = (parse.GetValue(_topics) ?? [], parse.GetValue(_subscriptions) ?? []);
        if (((producer || consumer || worker) && topics.Length == 0) || (worker && subscriptions.Length == 0))
        {
            throw new UsageException(worker ? "--worker needs --subscription and --topic." : "--producer and --consumer need --topic.");
        }

        AclEntry[] acls =
        [
            .. Rules(parse, AclResourceType.Topic, topics, reads: consumer || worker, writes: producer),
            .. Rules(parse, AclResourceType.Group, parse.GetValue(_groups) ?? [], reads: consumer),
            .. Rules(parse, AclResourceType.Subscription, subscriptions, reads: worker),
            .. Rules(parse, AclResourceType.TransactionalId, parse.GetValue(_transactionalIds) ?? [], writes: producer),
            .. Rules(parse, AclResourceType.Subject, parse.GetValue(_subjects) ?? [], consumer || worker, producer),
            .. Rules(parse, AclResourceType.Channel, parse.GetValue(_channels) ?? []),
            .. Rules(parse, AclResourceType.Cluster, parse.GetValue(_cluster) ? [SecurityNames.Any] : []),
        ];
        return acls.Length > 0
            ? acls
            : throw new UsageException(
                "Give --topic, --group, --subscription, --subject, --channel, --transactional-id or --cluster.");
    }

    private IEnumerable<AclEntry> Rules(ParseResult parse, AclResourceType type, string[] names, bool reads = false, bool writes = false)
    {
        var operations = (parse.GetValue(_operations) ?? []).SelectMany(static list => list.Split(',')).Select(ToOperation)
            .Union(reads ? [AclOperation.Read] : []).Union(writes ? [AclOperation.Write] : []).ToArray();
        if (names.Length > 0 && operations.Length == 0)
        {
            throw new UsageException($"--{JsonNamingPolicy.KebabCaseLower.ConvertName(type.ToString())} needs --operation, or a shortcut that covers it.");
        }

        var isList = parse.GetValue(_virtualHost) is null
            || type is not (AclResourceType.Topic or AclResourceType.Subscription);
        return from name in names.SelectMany(list => isList ? list.Split(',') : [list]).Distinct()
               from operation in operations
               select AclText.ToEntry(parse.GetRequiredValue(_principal), type, name, operation) with
               {
                   IsDeny = parse.GetValue(_deny),
                   Host = parse.GetValue(_host) ?? SecurityNames.Any,
               };
    }

    private static AclOperation ToOperation(string text) =>
        text.All(char.IsAsciiLetter) && Enum.TryParse<AclOperation>(text, ignoreCase: true, out var operation)
            ? operation
            : throw new UsageException(
                $"--operation must be one of {OperationNames}; found '{PrintableText.Shorten(text)}'.");

    private static Option<string[]> Names(string kind) =>
        new($"--{kind}") { Description = $"A {kind} name, 'PREFIX*' or '*'. Repeatable", HelpName = "NAME" };
}
