using System.Buffers;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using New = ClusterLog.Broker.State.Metadata;
using Pairs = System.Collections.Generic.KeyValuePair<string, string>[];

namespace ClusterLog.Kafka.Tests.OldSettings;

/// <summary>Compares the descriptors with the hand-written code in this folder.</summary>
public sealed class SettingsOracleTests
{
    private const int Rounds = 20_000;

    private static readonly string[] TopicNames =
    [
        .. TopicSetting.All, "cleanup.policy", "retention.ms", "delete.retention.ms", "max.message.bytes",
        "remote.storage.enable", "local.retention.ms", "restoring", "was.acked", "lease",
    ];

    private static readonly string[] SubscriptionNames =
    [
        .. SubscriptionSetting.All, "share.record.lock.duration.ms", "group.share.record.lock.duration.ms",
        "share.delivery.count.limit", "group.share.delivery.count.limit", "share.partition.max.record.locks",
        "group.share.partition.max.record.locks", "cleanup",
    ];

    private static readonly string[] Values =
    [
        .. ("|default|Default|none|None|-1|-2|0|1|5|1000|1001|2147483647|2147483648|9223372036854775807|0ms|1ms|30s|"
            + "1m|1M|12h|13h|7d|8d|1h30m|24:00:00|-1h|1KiB|1MiB|10MB|4GiB|true|FALSE|false|delete|compact|acked|"
            + "compact,delete|delete, compact|delete,delete|acked,delete|[Compact]|[default]|disk|memory|reject|hold|"
            + "drop-oldest|proportional|key|strict|weighted|skip|park|drop|dead-letter|time|offset|a/b|__groups|d|"
            + "orders.#|orders.>|a*|n != 1|n==1 AND T = 'x'|+5|1.5h").Split('|'),
    ];

    private delegate void Writer(ref WireWriter writer);

    private delegate T Reader<T>(ref WireReader reader);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Topics_RandomChanges_BehaveAsBefore(int seed)
    {
        var (random, accepted) = (new Random(seed), 0);
        var (old, now) = (TopicConfig.Default, New.TopicConfig.Default);
        var options = new BrokerOptions { TieredStorage = { Location = seed == 1 ? "" : "file:///store" } };
        for (var round = 0; round < Rounds; round++)
        {
            var given = Draw(random, TopicNames, one => Try(() => TopicConfigText.ParseChange([one])));
            Same(given, Try(() => TopicConfigText.Parse(given)), Try(() => New.TopicConfigText.Parse(given)));
            var (oldChange, change) =
                (Try(() => TopicConfigText.ParseChange(given)), Try(() => New.TopicConfigText.ParseChange(given)));
            Assert.True(oldChange is null == change is null, string.Join(' ', given));
            if (oldChange is null || change is null)
            {
                continue;
            }

            var bytes = Encode((ref writer) => TopicConfigCodec.Write(ref writer, oldChange));
            Assert.Equal(bytes, Encode((ref writer) => New.TopicConfigCodec.Write(ref writer, change)));
            Assert.Equal(change, Decode(bytes, New.TopicConfigCodec.ReadChange).Value);
            Assert.Equal(oldChange.IsWide, change.IsWide);
            var floor = change.IsWide ? 3 : 1;
            Assert.Equal(
                Math.Max(floor, SettingsGate.Needed(oldChange).Level),
                Math.Max(floor, New.SettingsGate.Needed(change).Level));
            Assert.Equal(
                Throws(() => TopicConfigText.RequireStore(oldChange.RemoteStorage, options.TieredStorage.Location))
                || Throws(() => TopicConfigText.RequireWithin(oldChange.MaxRecordBytes, options.Limits.RecordBytesMax)),
                Throws(() => New.TopicConfigText.RequireSupported(change.Values, options)));
            Same(given, oldChange.ApplyTo(old), change.ApplyTo(now));
            Assert.Equal(oldChange.RefuseOver(old, false) is null, change.RefuseOver(now, false) is null);
            Assert.Equal(oldChange.RefuseOver(old, true) is null, change.RefuseOver(now, true) is null);
            CompareMutated(random, bytes, TopicConfigCodec.ReadChange, New.TopicConfigCodec.ReadChange, (a, b) =>
                Same(given, a.ApplyTo(old), b.ApplyTo(now)), a => a.Depth?.Overflow is not null);
            if (change.RefuseOver(now, true) is null)
            {
                var (wasAcked, isRestoring) = (random.Next(8) == 0, random.Next(8) == 0);
                old = oldChange.ApplyTo(old) with { WasAcked = wasAcked, IsRestoring = isRestoring };
                now = change.ApplyTo(now) with { WasAcked = wasAcked, IsRestoring = isRestoring };
                CompareTopics(random, given, old, now);
                accepted++;
            }

            (old, now) = random.Next(6) == 0 ? (TopicConfig.Default, New.TopicConfig.Default) : (old, now);
        }

        Assert.InRange(accepted, Rounds / 5, Rounds * 4 / 5);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Subscriptions_RandomChanges_BehaveAsBefore(int seed)
    {
        var (random, accepted) = (new Random(seed), 0);
        var start = (SubscriptionSettingsText.Parse("s", []), New.SubscriptionSettingsText.Parse("s", []));
        var (old, now) = start;
        for (var round = 0; round < Rounds; round++)
        {
            var given = Draw(random, SubscriptionNames, one => Try(() => SubscriptionSettingsText.ParseChange("s", [one])));
            Same(
                given,
                Try(() => SubscriptionSettingsText.Parse("s", given)),
                Try(() => New.SubscriptionSettingsText.Parse("s", given)));
            var oldChange = Try(() => SubscriptionSettingsText.ParseChange("s", given));
            var change = Try(() => New.SubscriptionSettingsText.ParseChange("s", given));
            Assert.True(oldChange is null == change is null, string.Join(' ', given));
            if (oldChange is null || change is null)
            {
                continue;
            }

            var bytes = Encode((ref writer) => SubscriptionCodec.Write(ref writer, oldChange));
            Assert.Equal(bytes, Encode((ref writer) => New.SubscriptionCodec.Write(ref writer, change)));
            Assert.Equal(change, Decode(bytes, New.SubscriptionCodec.ReadChange).Value);
            Assert.Equal(SettingsGate.Needed(oldChange).Level, New.SettingsGate.Needed(change).Level);
            Assert.Equal(oldChange.DeadLetterTopic ?? "", change.DeadLetterTopic);
            Assert.Equal(
                oldChange.Policy is { IdleMs: > 0 } or { AutoDeletes: true },
                change.Values.Policy is { IdleMs: > 0 } or { AutoDeletes: true });
            Same(given, oldChange.ApplyTo(old), change.ApplyTo(now));
            Assert.Equal(oldChange.RefuseOver(old, false) is null, change.RefuseOver(now, false) is null);
            Assert.Equal(oldChange.RefuseOver(old, true) is null, change.RefuseOver(now, true) is null);
            CompareMutated(random, bytes, SubscriptionCodec.ReadChange, New.SubscriptionCodec.ReadChange, (a, b) =>
                Same(given, a.ApplyTo(old), b.ApplyTo(now)), a => a.Depth?.Overflow is not null);
            if (change.RefuseOver(now, true) is null)
            {
                (old, now) = (oldChange.ApplyTo(old), change.ApplyTo(now));
                CompareSubscriptions(random, given, old, now);
                accepted++;
            }

            (old, now) = random.Next(6) == 0 ? start : (old, now);
        }

        Assert.InRange(accepted, Rounds / 5, Rounds * 4 / 5);
    }

    /// <summary>Records the golden bytes of SettingTableTests from the old codecs.</summary>
    [Fact]
    public void GoldenBytes_OfTheOldCodecs_AreThoseOnFile()
    {
        var path = Path.Combine(
            AppContext.BaseDirectory, "../../../../ClusterLog.Broker.Tests/State/Metadata/setting-bytes.txt");
        var stored = File.ReadAllLines(path);
        var lines = Array.ConvertAll(stored, line => line.StartsWith('#') ? line : Record(line.Split(' ')));
        if (Environment.GetEnvironmentVariable("CLUSTERLOG_RECORD") == "1")
        {
            File.WriteAllLines(path, stored = lines);
        }

        Assert.Equal(lines, stored);
    }

    private static string Record(string[] columns)
    {
        Pairs given =
        [
            .. columns[1].Split(';').Select(one => one.Split('=', 2)).Select(one => KeyValuePair.Create(one[0], one[1])),
        ];
        if (columns[0] == "topic")
        {
            var (config, change) = (TopicConfigText.Parse(given), TopicConfigText.ParseChange(given));
            var level = Math.Max(SettingsGate.Needed(change).Level, change.MaxRecordBytes is null ? 1 : 3);
            return $"topic {columns[1]} {SettingsGate.Needed(config).Level} "
                + $"{Hex((ref writer) => TopicConfigCodec.Write(ref writer, config))} {level} "
                + Hex((ref writer) => TopicConfigCodec.Write(ref writer, change));
        }

        var settings = SubscriptionSettingsText.Parse("s", given);
        var altered = SubscriptionSettingsText.ParseChange("s", given);
        return $"subscription {columns[1]} {SettingsGate.Needed(settings).Level} "
            + $"{Hex((ref writer) => SubscriptionCodec.Write(ref writer, settings))} {SettingsGate.Needed(altered).Level} "
            + Hex((ref writer) => SubscriptionCodec.Write(ref writer, altered));
    }

    private static void CompareTopics(Random random, Pairs given, TopicConfig old, New.TopicConfig now)
    {
        var bytes = Encode((ref writer) => TopicConfigCodec.Write(ref writer, old));
        Assert.Equal(bytes, Encode((ref writer) => New.TopicConfigCodec.Write(ref writer, now)));
        Assert.Equal(now, Decode(bytes, New.TopicConfigCodec.Read).Value);
        Assert.Equal(TopicConfigText.Format(old), New.TopicConfigText.Format(now));
        Assert.Equal(SettingsGate.Needed(old).Level, New.SettingsGate.Needed(now).Level);
        Assert.Equal(old.RefuseQueues() is null, now.RefuseQueues() is null);
        var topic = new TopicInfo("t", 3, [], default, 1) { Config = now };
        Assert.Equal(TopicConfigs.KafkaNames, ClusterLog.Kafka.Admin.TopicConfigs.KafkaNames);
        Assert.Equal(
            TopicConfigs.Describe(old, new()),
            ClusterLog.Kafka.Admin.TopicConfigs.Describe(topic, new()));
        CompareMutated(random, bytes, TopicConfigCodec.Read, New.TopicConfigCodec.Read, (a, b) =>
        {
            Same(given, a, b);

            // The old state machine left these three ranges to the parser.
            var isInRange = new[] { a.SegmentBytes, a.LocalRetentionBytes, a.LocalRetentionMs }.All(n => n is -1 or > 0);
            Assert.Equal(isInRange && a.Refuse() is null, b.Refuse() is null);
        });
    }

    private static void CompareSubscriptions(Random random, Pairs given, SubscriptionSettings old, New.SubscriptionSettings now)
    {
        var bytes = Encode((ref writer) => SubscriptionCodec.Write(ref writer, old));
        Assert.Equal(bytes, Encode((ref writer) => New.SubscriptionCodec.Write(ref writer, now)));
        Assert.Equal(now, Decode(bytes, New.SubscriptionCodec.ReadSettings).Value);
        Assert.Equal(SubscriptionSettingsText.Format(old), New.SubscriptionSettingsText.Format(now));
        Assert.Equal(SettingsGate.Needed(old).Level, New.SettingsGate.Needed(now).Level);
        CompareMutated(random, bytes, SubscriptionCodec.ReadSettings, New.SubscriptionCodec.ReadSettings, (a, b) =>
        {
            // No broker writes a policy's default as 0 or false, and the old state machine left two ranges to the parser.
            Same(given, a with { Policy = QueuePolicy.None.ApplyTo(a.Policy) }, b);
            Assert.Equal(a.Policy is not ({ TtlMs: < 0 } or { IdleMs: < 0 }) && a.Refuse() is null, b.Refuse() is null);
        });
    }

    // The old reader of a change wrapped an overflow number that is not a byte; the new one fails.
    private static void CompareMutated<TOld, TNew>(
        Random random,
        byte[] bytes,
        Reader<TOld> readOld,
        Reader<TNew> readNew,
        Action<TOld, TNew> compare,
        Func<TOld, bool>? hasOverflow = null)
    {
        for (var i = 0; i < 6; i++)
        {
            byte[] mutated = [.. bytes, 0xc0, 0x01, 0xc2];
            var at = random.Next(bytes.Length);
            byte[] likely = [0, 1, 2, 0xff, 0xfe, 0xc0, 0xc2, 0xc3, 0xa0, (byte)random.Next(256), (byte)(mutated[at] + 1)];
            mutated[i < 2 ? 0 : at] = i < 2 ? (byte)random.Next(0x90, 0xa0) : likely[random.Next(likely.Length)];
            mutated = i == 5 ? bytes[..at] : mutated;
            var (old, now) = (Decode(mutated, readOld), Decode(mutated, readNew));
            if (old.End >= 0 && hasOverflow?.Invoke(old.Value) == true && now.Error?.Contains("8 bits", StringComparison.Ordinal) == true)
            {
                continue;
            }

            Assert.True(old.End == now.End, Convert.ToHexString(mutated));
            if (old.End >= 0)
            {
                compare(old.Value, now.Value);
            }
        }
    }

    // Mostly values that the setting takes, in any case and with spaces around.
    private static Pairs Draw(Random random, string[] names, Func<KeyValuePair<string, string>, object?> parse) =>
    [
        .. Enumerable.Range(0, random.Next(4)).Select(_ =>
        {
            var name = names[random.Next(names.Length)];
            name = random.Next(10) == 0 ? $" {name.ToUpperInvariant()} " : name;
            var drawn = Enumerable.Range(0, random.Next(6) == 0 ? 1 : 40)
                .Select(_ => KeyValuePair.Create(name, Values[random.Next(Values.Length)] + (random.Next(10) == 0 ? " " : "")))
                .ToArray();
            return drawn.FirstOrDefault(one => Accepts(one, parse), drawn[0]);
        }),
    ];

    private static readonly Dictionary<(string, string, System.Reflection.MethodInfo), bool> Accepted = [];

    private static bool Accepts(KeyValuePair<string, string> one, Func<KeyValuePair<string, string>, object?> parse) =>
        Accepted.TryGetValue((one.Key, one.Value, parse.Method), out var known)
            ? known
            : Accepted[(one.Key, one.Value, parse.Method)] = parse(one) is not null;

    private static void Same(Pairs given, object? old, object? now)
    {
        Assert.True(old is null == now is null, string.Join(' ', given));
        foreach (var property in now?.GetType().GetProperties().Where(one => !one.GetMethod!.IsStatic) ?? [])
        {
            var (before, after) = (old!.GetType().GetProperty(property.Name)!.GetValue(old), property.GetValue(now));
            if (property.Name is "Depth" or "Policy")
            {
                Same(given, before, after);
            }
            else if (!Equals(before, after))
            {
                Assert.Fail($"{property.Name}: {before} became {after} with {string.Join(' ', given)}");
            }
        }
    }

    private static T? Try<T>(Func<T> parse)
        where T : class
    {
        try
        {
            return parse();
        }
        catch (BrokerException error) when (error.Code == ErrorCode.InvalidArgument)
        {
            return null;
        }
    }

    private static bool Throws(Action check) => Try(() => { check(); return ""; }) is null;

    private static string Hex(Writer write) => Convert.ToHexStringLower(Encode(write));

    private static byte[] Encode(Writer write)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        write(ref writer);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private static (T Value, long End, string? Error) Decode<T>(byte[] bytes, Reader<T> read)
    {
        var reader = new WireReader(bytes);
        var value = read(ref reader);
        return (value, reader.Ok ? reader.Consumed : -1, reader.Error);
    }
}
