using System.Reflection;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Serializing;
using ClusterLog.Client.Telemetry;

namespace ClusterLog.Client.Testing.Tests.Messages;

public sealed class RoundTripProperties
{
    private const int Seeds = 300;

    private static readonly MethodInfo Trying =
        typeof(RoundTripProperties).GetMethod(nameof(TryRoundTrip), BindingFlags.NonPublic | BindingFlags.Static)!;

    [Theory]
    [InlineData("json", false)]
    [InlineData("json", true)]
    [InlineData("strict", false)]
    [InlineData("packed", false)]
    public void AnyValue_ComesBackEqualOrIsRefused(string name, bool byProducer)
    {
        var format = name switch
        {
            "json" => MessageSerializer.Json(),
            "strict" => MessageSerializer.StrictJson(),
            _ => MessageSerializer.MessagePack,
        };
        var equal = 0;
        var changed = new List<string>();
        for (var seed = 0; seed < Seeds; seed++)
        {
            var (type, value) = new Shapes(new Random(seed)).Next(depth: 3);
            if (Trying.MakeGenericMethod(type).Invoke(null, [format, value, byProducer]) is not { } copy)
            {
                continue;
            }

            equal++;
            if (Shapes.Describe(copy) != Shapes.Describe(value))
            {
                changed.Add($"seed {seed}: {Shapes.Describe(value)} came back as {Shapes.Describe(copy)}");
            }
        }

        Assert.True(changed.Count == 0, string.Join('\n', changed));
        Assert.InRange(equal, Seeds / 4, Seeds * 3 / 4);
    }

    [Fact]
    public void Baggage_ComesBackEqual_AndAnyHeaderCanBeRead() => Assert.All(Enumerable.Range(0, Seeds), seed =>
    {
        var random = new Random(seed);
        var baggage = Enumerable.Range(0, random.Next(1, 5)).ToDictionary(n => $"{n}{Text()}", string? (_) => Text());
        var record = new ConsumedRecord(new("t", 0), default, default, null, null, BaggageHeader.AddTo(null, baggage)!);

        Assert.Equivalent(baggage, BaggageHeader.Read(record), strict: true);
        var arbitrary = BaggageHeader.Read(record with { Headers = [RecordHeader.Text("baggage", Text() + Text())] });
        Assert.DoesNotContain("", arbitrary?.Keys.ToArray() ?? []);

        string Text() => new(random.GetItems<char>("a =,;%2ü\n", random.Next(8)));
    });

    /// <returns>Null if the sender or the handler refuses it.</returns>
    private static object? TryRoundTrip<T>(MessageSerializer format, T value, bool byProducer)
    {
        try
        {
            var record = byProducer
                ? new RecordBuffer().Write(default, null, Serializers.Text, value, format.For<T>())
                : format.Write(default, value);
            return format.ReaderOf<T>(typeof(T))(record.Value!.Value);
        }
        catch (Exception error) when (error is NotSupportedException or ArgumentException or InvalidOperationException
            or System.Text.Json.JsonException or MessagePack.MessagePackSerializationException)
        {
            return null;
        }
    }
}
