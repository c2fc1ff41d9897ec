using System.Text.Json;

namespace ClusterLog.Queues;

/// <summary>Passes measurements to <c>benchmarks/run publish</c>, as benchmarks/harness/samples.py does.</summary>
internal static class Samples
{
    public static void Record(string name, params double[] values)
    {
        var path = Environment.GetEnvironmentVariable("BENCHMARK_SAMPLES");
        if (!string.IsNullOrEmpty(path))
        {
            File.AppendAllLines(path, [JsonSerializer.Serialize<object[]>([name, values])]);
        }
    }
}
