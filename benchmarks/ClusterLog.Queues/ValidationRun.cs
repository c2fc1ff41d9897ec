using System.Buffers.Binary;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Queues;

/// <summary>
/// Produces Avro records of 1 KiB to one topic, whose validation changes between turns, so that every mode has the same
/// leaders. The first round warms up and is not counted.
/// </summary>
internal static class ValidationRun
{
    private const string Topic = "validated";
    private const double Target = 0.9;
    private const string Schema = """
        {"type":"record","name":"Event","fields":[{"name":"id","type":"long"},{"name":"text","type":"string"}]}
        """;

    private static readonly string[] Modes = ["off", "id", "payload"];

    /// <summary>Returns whether the target is met.</summary>
    public static async Task<bool> RunAsync(string[] brokers, int rounds, TimeProvider time)
    {
        await using var client = new ClusterLogClient(new() { Bootstrap = brokers });
        var retention = new Dictionary<string, string> { [TopicSetting.RetentionBytes] = "32MiB" };
        await client.Admin.CreateTopicAsync(Topic, new CreateTopicOptions { Partitions = 12, Config = retention });
        var schema = await client.Admin.Schemas.RegisterAsync($"{Topic}-value", new(SchemaFormat.Avro, Schema));

        // The prefix, the id field, and the text's length of 1,016 as a zigzag varint.
        byte[] value = [0, 0, 0, 0, 0, 2, 0xf0, 0x0f, .. Enumerable.Repeat((byte)'a', 1016)];
        BinaryPrimitives.WriteInt32BigEndian(value.AsSpan(1), schema.Id);
        await using var producer = client.CreateProducer();
        var rates = Modes.ToDictionary(static mode => mode, static _ => new List<double>());
        for (var round = 0; round <= rounds; round++)
        {
            foreach (var mode in Modes.Concat(Modes).Skip(round % Modes.Length).Take(Modes.Length))
            {
                await client.Admin.AlterTopicAsync(
                    Topic, new Dictionary<string, string> { [TopicSetting.SchemaValidation] = mode });
                rates[mode].Add(await TransactionRun.MeasureAsync(producer, new(Topic, value), time));
            }
        }

        foreach (var mode in Modes)
        {
            var ratios = RatiosOf(mode);
            Samples.Record(mode, ratios);
            Console.WriteLine(
                $"{mode,-8}{TransactionRun.Median(rates[mode].Skip(1)),10:N0} records/s, "
                + $"ratio {TransactionRun.Median(ratios):F2} ({ratios.Min():F2} to {ratios.Max():F2})"
                + (mode == "id" ? $", target at least {Target}" : ""));
        }

        return TransactionRun.Median(RatiosOf("id")) >= Target;

        double[] RatiosOf(string mode) => [.. rates[mode].Zip(rates["off"], static (one, off) => one / off).Skip(1)];
    }
}
