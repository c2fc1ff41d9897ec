using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SettingTableTests
{
    private const string GoldenFile = "tests/ClusterLog.Broker.Tests/State/Metadata/setting-bytes.txt";

    private static readonly SettingTable<TopicConfig> Topics = TopicDescriptors.Table;
    private static readonly SettingTable<SubscriptionSettings> Subscriptions = SubscriptionDescriptors.Table;

    private static readonly string[][] Golden =
    [
        .. File.ReadLines(Path.Combine(RepositoryRoot.Path, GoldenFile))
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ')),
    ];

    private delegate void Writer(ref WireWriter writer);

    [Fact]
    public void Writable_OfEachTable_HasThePublicNamesInOrder()
    {
        Assert.Equal(TopicSetting.All, Topics.Writable.Select(setting => setting.Name));
        Assert.Equal(SubscriptionSetting.All, Subscriptions.Writable.Select(setting => setting.Name));
    }

    [Fact]
    public void Codec_EachSetting_HasGoldenBytes()
    {
        var covered = Golden.SelectMany(row => row[1].Split(';').Select(setting => (row[0], setting.Split('=')[0])));

        Assert.Empty(TopicSetting.All.Select(name => ("topic", name)).Except(covered));
        Assert.Empty(SubscriptionSetting.All.Select(name => ("subscription", name)).Except(covered));
    }

    [Fact]
    public void Codec_GoldenSettings_KeepTheirBytesAndLevels() => Assert.All(Golden, row =>
    {
        var given = row[1].Split(';');
        var stored = row[0] == "topic"
            ? Store(Topics, TopicConfig.Default, SettingChanges.OfTopic(given))
            : Store(Subscriptions, SubscriptionSettingsText.Parse("s", []), SettingChanges.OfSubscription(given));

        var line = $"{row[0]} {row[1]} {stored}";
        Assert.True(line == string.Join(' ', row), $"The code gives this line of setting-bytes.txt: {line}");
    });

    [Theory]
    [InlineData(true, false, "9901ffff00ce05265c00ff9400000000ce000493e0c3")]
    [InlineData(false, true, "9e01ffff00ce05265c00ff9400000000ce000493e0c2ffc2ffffc3")]
    public void Codec_ReadOnlySettings_KeepTheirBytes(bool wasAcked, bool isRestoring, string expected)
    {
        var config = new TopicConfig { WasAcked = wasAcked, IsRestoring = isRestoring };
        var reader = new WireReader(Convert.FromHexString(expected));

        Assert.Equal(expected, Hex((ref writer) => Topics.Codec.Write(ref writer, config)));
        Assert.Equal(config, Topics.Codec.Read(ref reader));
    }

    [Fact]
    public void Codec_LetterRefusal_KeepsItsBytesAndLevel()
    {
        const string Expected = "dc0017cd753000cd03e8cdea60ffa000c2c2a0a0c2940000000096c0c0c0c0c0c0a0c200c200c2c2c202";
        var settings = new SubscriptionSettings { FailuresMax = 0, LetterRefusal = LetterRefusal.Denied };
        var reader = new WireReader(Convert.FromHexString(Expected));

        Assert.Equal(Expected, Hex((ref writer) => Subscriptions.Codec.Write(ref writer, settings)));
        Assert.Equal(settings, Subscriptions.Codec.Read(ref reader));
        Assert.Equal(38, Subscriptions.Needed(settings).Level);
    }

    [Fact]
    public void Codec_MirrorLink_KeepsItsBytes() => Assert.Equal(
        "dc001c01ffff00ce05265c00ff9400000000ce000493e0c2ffc2ffffc2ff00ffcbbff000000000000000ffffc29000000000a16c",
        Hex((ref writer) => Topics.Codec.Write(ref writer, new TopicConfig { MirrorLink = "l" })));

    [Theory]
    [InlineData(1)]
    public void Codec_MutatedBytes_FailOrReadAsAValueThatRoundTrips(int seed)
    {
        var (random, read) = (new Random(seed), 0);
        foreach (var row in Golden.SelectMany(row => Enumerable.Repeat(row, 20)))
        {
            var bytes = Convert.FromHexString(row[3]);
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            read += (row[0] == "topic" ? RoundTrip(Topics, bytes) : RoundTrip(Subscriptions, bytes)) ? 1 : 0;
        }

        Assert.InRange(read, 1, (Golden.Length * 20) - 1);
    }

    [Theory]
    [InlineData("restoring=true")]
    [InlineData("mirror.link=none")]
    [InlineData("demoted=none")]
    [InlineData("was.acked=false")]
    public void ParseChange_ReadOnlySetting_IsUnknown(string given) => Assert.StartsWith(
        "Unknown topic setting",
        Assert.Throws<BrokerException>(() => SettingChanges.OfTopic(given)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("{0}=1")]
    [InlineData("lease={0}")]
    [InlineData("order={0}")]
    [InlineData("routing.keys={0}.>")]
    public void ParseChange_HugeInputWithControlCharacters_IsShortenedAndEscaped(string pattern)
    {
        var given = pattern.Replace("{0}", "a\u001b" + new string('x', 100_000), StringComparison.Ordinal);

        var message = Assert.Throws<BrokerException>(() => SettingChanges.OfSubscription(given)).Message;

        Assert.Contains(@"'a\u001bxxx", message, StringComparison.Ordinal);
        Assert.InRange(message.Length, 0, 1_000);
    }

    private static string Store<T, TChange>(SettingTable<T> table, T defaults, TChange change)
        where TChange : SettingsChange<T>, new()
    {
        var settings = change.ApplyTo(defaults);
        var created = Hex((ref writer) => table.Codec.Write(ref writer, settings));
        var changed = Hex((ref writer) => table.Codec.Write(ref writer, change));
        var reader = new WireReader(Convert.FromHexString(created + changed));
        Assert.Equal(settings, table.Codec.Read(ref reader));
        Assert.Equal(change, table.Codec.ReadChange<TChange>(ref reader));
        Assert.True(reader.Ok && reader.End);
        return $"{table.Needed(settings).Level} {created} {table.Needed(change).Level} {changed}";
    }

    private static bool RoundTrip<T>(SettingTable<T> table, byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var settings = table.Codec.Read(ref reader);
        if (reader.Ok)
        {
            var written = Hex((ref writer) => table.Codec.Write(ref writer, settings));
            var again = new WireReader(Convert.FromHexString(written));
            Assert.Equal(settings, table.Codec.Read(ref again));
        }

        return reader.Ok;
    }

    private static string Hex(Writer write)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        write(ref writer);
        writer.Flush();
        return Convert.ToHexStringLower(output.WrittenSpan);
    }
}
