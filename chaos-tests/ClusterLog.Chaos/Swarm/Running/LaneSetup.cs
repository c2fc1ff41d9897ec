using System.Globalization;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>
/// Creates a lane's topic and subscriptions, with as many of the drawn settings as the brokers accept.
/// </summary>
internal sealed class LaneSetup(string topic, IReadOnlyList<Choice> choices)
{
    // The defaults would make a retry take as long as a run.
    private static readonly Dictionary<string, string> ShortTimes = new()
    {
        [SubscriptionSetting.Lease] = "3s",
        [SubscriptionSetting.Backoff] = "100ms",
        [SubscriptionSetting.BackoffMax] = "1s",
    };

    public int Partitions { get; } = CountPartitions(choices);

    public Dictionary<string, string> TopicSettings { get; private set; } = [];

    public Dictionary<string, string> QueueSettings { get; private set; } = [];

    /// <summary>The readers that have what they need, and the seed of each.</summary>
    public List<(ReaderKind Kind, Account Account, int Seed)> Readers { get; } = [];

    /// <summary>The choices that the brokers refused, and why.</summary>
    public List<(Choice Choice, string Why)> Refused { get; } = [];

    public IEnumerable<(SenderKind Kind, int Seed)> Senders => Of(FeatureKind.Sender)
        .Select(static choice => (ClientTable.Senders.Single(kind => kind.Name == choice.Name), choice.Draw));

    public T Flags<T>(FeatureKind kind)
        where T : struct, Enum =>
        Enum.Parse<T>(string.Join(',', Of(kind).Select(static choice => choice.Name).Append("None")));

    /// <exception cref="ClusterLogException">The cluster does not work.</exception>
    public async Task CreateAsync(Site site, CancellationToken cancellationToken)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = site.Bootstrap });
        var ofTopic = Of(FeatureKind.Topic).Where(static choice => choice.Name != SettingFeatures.Partitions);
        TopicSettings = await CreateWithMostAsync(ofTopic, [], settings => client.Admin.CreateTopicAsync(
            topic, new CreateTopicOptions { Partitions = Partitions, Config = settings }, cancellationToken));
        foreach (var choice in ListReaders())
        {
            var kind = ClientTable.Readers.Single(reader => reader.Name == choice.Name);
            var name = $"{topic}-{kind.Name}";
            try
            {
                if (kind.Style == ReadingStyle.Queue && QueueSettings.Count == 0)
                {
                    // Senders to a queue need a subscription with the topic's name.
                    name = topic;
                    QueueSettings = await CreateFirstQueueAsync(client.Admin, site, cancellationToken);
                }
                else if (kind.Style == ReadingStyle.Queue)
                {
                    var options = new SubscriptionOptions { Settings = QueueSettings };
                    await client.Admin.CreateSubscriptionAsync(name, topic, options, cancellationToken);
                }

                var account = new Account(kind.Name, name, kind.Style)
                {
                    IsNative = kind.IsNative,
                    ReadsById = kind.ReadsById,
                };
                Readers.Add((kind, account, choice.Draw));
            }
            catch (Exception error) when (error is RefusedException or ClusterLogException { IsTransient: false })
            {
                Refused.Add((choice, error.Message));
            }
        }
    }

    private async Task<Dictionary<string, string>> CreateFirstQueueAsync(
        Admin admin, Site site, CancellationToken cancellationToken)
    {
        var drawn = Of(FeatureKind.Queue);
        if (!HasClients(choices, ClientTable.Sqs))
        {
            return await CreateWithMostAsync(drawn, ShortTimes, settings =>
                admin.CreateSubscriptionAsync(topic, topic, new() { Settings = settings }, cancellationToken));
        }

        // SQS sees only its own queues. They have no dead letters by default.
        await SqsClients.CreateQueueAsync(site.Brokers[0], topic, cancellationToken);
        return await CreateWithMostAsync(drawn, ShortTimes, settings =>
        {
            var withLetters = new Dictionary<string, string>(settings);
            withLetters.TryAdd(SubscriptionSetting.FailuresMax, "5");
            withLetters.TryAdd(SubscriptionSetting.DeadLetterTopic, $"{topic}.dead");
            return admin.AlterSubscriptionAsync(topic, withLetters, cancellationToken);
        });
    }

    private static int CountPartitions(IReadOnlyList<Choice> choices)
    {
        var drawn = choices.FirstOrDefault(static choice => choice.Name == SettingFeatures.Partitions);
        var hasRedis = HasClients(choices, ClientTable.Redis);
        return drawn is null || hasRedis ? 1 : int.Parse(drawn.Value, CultureInfo.InvariantCulture);
    }

    private static bool HasClients(IEnumerable<Choice> choices, string frontEnd) =>
        choices.Any(choice => choice.Name.StartsWith(frontEnd, StringComparison.Ordinal));

    private IEnumerable<Choice> Of(FeatureKind kind) => choices.Where(choice => choice.Kind == kind);

    private List<Choice> ListReaders()
    {
        // SQS can work only on the first queue.
        var readers = Of(FeatureKind.Reader).OrderBy(static choice => !HasClients([choice], ClientTable.Sqs)).ToList();
        var hasQueue = ClientTable.Readers.Any(
            kind => kind.Style == ReadingStyle.Queue && readers.Exists(choice => choice.Name == kind.Name));
        if (!hasQueue && Senders.Any(static sender => sender.Kind.NeedsQueue))
        {
            readers.Add(new Choice(choices[0].Lane, FeatureKind.Reader, ClientTable.NativeWorker));
        }

        return readers;
    }

    /// <summary>
    /// After each refusal it removes one of the drawn settings: if possible the first that the error names.
    /// </summary>
    private async Task<Dictionary<string, string>> CreateWithMostAsync(
        IEnumerable<Choice> wanted, Dictionary<string, string> defaults, Func<Dictionary<string, string>, Task> create)
    {
        var drawn = wanted.ToList();
        var refused = new List<(Choice, string)>();
        while (true)
        {
            var settings = new Dictionary<string, string>(defaults);
            foreach (var (name, value) in drawn.Select(static choice => choice.ToSetting()))
            {
                settings[name] = value.Replace(SettingFeatures.TopicPlaceholder, topic, StringComparison.Ordinal);
            }

            try
            {
                await create(settings);
                Refused.AddRange(refused);
                return settings;
            }
            catch (ClusterLogException error) when (!error.IsTransient && drawn.Count > 0)
            {
                var named = drawn.Where(choice => IndexIn(error, choice) >= 0).MinBy(choice => IndexIn(error, choice));
                var blamed = named ?? drawn[^1];
                drawn.Remove(blamed);
                refused.Add((blamed, error.Message));
            }
        }
    }

    private static int IndexIn(ClusterLogException error, Choice setting) =>
        error.Message.IndexOf(setting.ToSetting().Key, StringComparison.Ordinal);
}
