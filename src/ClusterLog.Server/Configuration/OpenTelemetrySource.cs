using System.Collections;

namespace ClusterLog.Server.Configuration;

/// <summary>
/// Reads the standard OTLP variables. Platforms set them for every process, so they have the lowest precedence, and an invalid
/// value causes a warning instead of preventing the start.
/// </summary>
internal static class OpenTelemetrySource
{
    private static readonly (string Variable, string Path, string Expected)[] Variables =
    [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "Otlp.Endpoint", "an http:// or https:// URL"),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "Otlp.Protocol", "grpc or http/protobuf"),
    ];

    public static SourceContent Read(IDictionary variables)
    {
        var (values, warnings) = (new List<ConfiguredValue>(), new List<string>());
        foreach (var (variable, path, expected) in Variables)
        {
            if (variables[variable] is not string text || string.IsNullOrWhiteSpace(text))
            {
                continue;
            }

            if (SettingTable.Find(path)!.TryWrite(new ServerOptions(), text))
            {
                values.Add(new ConfiguredValue(path, text, variable));
            }
            else
            {
                warnings.Add($"{variable} is ignored: it must be {expected}.");
            }
        }

        return new SourceContent(values, []) { Warnings = warnings };
    }
}
