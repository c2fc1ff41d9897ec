using System.Collections;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Tests.Configuration;

public sealed class OpenTelemetrySourceTests
{
    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "collector:4317", 1)]
    [InlineData("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json", 1)]
    [InlineData("OTEL_EXPORTER_OTLP_PROTOCOL", "", 0)]
    public void Read_InvalidOrEmptyValue_IsIgnored(string variable, string text, int warnings)
    {
        var source = OpenTelemetrySource.Read(new Hashtable { [variable] = text });

        Assert.Empty(source.Values);
        Assert.Empty(source.Errors);
        Assert.Equal(warnings, source.Warnings.Count(warning => warning.StartsWith(variable, StringComparison.Ordinal)));
    }

    [Fact(Timeout = 120_000)]
    public async Task Run_StandardVariables_ApplyUnlessASettingOverridesThem()
    {
        await using var server = ServerProcess.Start(
            [("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:1"), ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
                ("CLUSTERLOG__Otlp__Endpoint", "http://127.0.0.1:2")],
            ["run", "--broker-id", "1", "--cluster", "1=127.0.0.1:9401", "--data-dir", "unused", "--print-config"]);

        Assert.Equal(0, await server.ExitCodeAsync(TestContext.Current.CancellationToken));
        var output = string.Join('\n', server.Output);
        Assert.Matches("Otlp.Endpoint.*http://127.0.0.1:2", output);
        Assert.Matches("Otlp.Protocol.*http.*OTEL_EXPORTER_OTLP_PROTOCOL", output);
    }
}
