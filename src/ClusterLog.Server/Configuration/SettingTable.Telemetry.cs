namespace ClusterLog.Server.Configuration;

/// <content>Logs, and what is sent to collectors.</content>
internal static partial class SettingTable
{
    private static IEnumerable<Setting> Telemetry() =>
    [
        Setting.Choice("Log.Level", "--log-level", "Minimum log level.",
            o => o.LogLevel, (o, v) => o.LogLevel = v).Normalized(CanonicalLevel),
        Setting.Choice("Log.Format", "--log-format", "Log output format.",
            o => o.LogFormat, (o, v) => o.LogFormat = v),
        new(
            "Otlp.Endpoint", "--otlp-endpoint", "OpenTelemetry collector for metrics and traces. Empty disables export.",
            "a URL, such as http://127.0.0.1:4317, or nothing",
            options => options.OtlpEndpoint?.OriginalString ?? "",
            TryWriteEndpoint),
        Setting.Choice("Otlp.Protocol", null, "OTLP transport protocol.",
            o => o.OtlpProtocol, (o, v) => o.OtlpProtocol = v).Normalized(CanonicalProtocol),
    ];

    private static string CanonicalProtocol(string text) =>
        text.Trim().Equals("http/protobuf", StringComparison.OrdinalIgnoreCase) ? "http" : text;

    // The names that other logging libraries use, and the abbreviations in our own text logs.
    private static string CanonicalLevel(string text) => text.Trim().ToLowerInvariant() switch
    {
        "verbose" or "vrb" => "trace",
        "dbg" => "debug",
        "info" or "inf" => "information",
        "warn" or "wrn" => "warning",
        "err" => "error",
        "fatal" or "crit" or "ftl" => "critical",
        "off" => "none",
        _ => text,
    };

    private static bool TryWriteEndpoint(ServerOptions options, string text)
    {
        var isUrl = Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url)
            && (url.Scheme == Uri.UriSchemeHttp || url.Scheme == Uri.UriSchemeHttps);
        if (!isUrl && !string.IsNullOrWhiteSpace(text))
        {
            return false;
        }

        options.OtlpEndpoint = isUrl ? url : null;
        return true;
    }
}
