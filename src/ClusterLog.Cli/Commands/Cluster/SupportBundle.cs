using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Reports;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The contents of a support bundle. The brokers remove secrets and records before they answer.</summary>
internal sealed class SupportBundle
{
    /// <summary>The text of each file, by its path in the archive.</summary>
    public SortedDictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>What could not be collected, and why.</summary>
    public List<string> Missing { get; } = [];

    /// <exception cref="ClusterLogException">No broker answers, or the caller lacks a right.</exception>
    public static async Task<SupportBundle> CollectAsync(
        ClusterLogClient client, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var access = client.Access;
        var brokers = await BrokerFinder.FindAsync(access, timeout, cancellationToken);
        var findings = Doctor.ExamineAsync(client, timeout, Doctor.StalledAfterDefault, cancellationToken);
        var status = StatusCollector.AskEachAsync(access, brokers, new(), timeout, cancellationToken);
        var settings = BrokerAnswers.AskEachAsync<DescribeSettingsRequest, DescribeSettingsResponse>(
            access, brokers, new(), timeout, cancellationToken);
        var diagnostics = BrokerAnswers.AskEachAsync<ReadDiagnosticsRequest, ReadDiagnosticsResponse>(
            access, brokers, new(), timeout, cancellationToken);
        await Task.WhenAll(findings, status, settings, diagnostics);

        var bundle = new SupportBundle();
        bundle.Files["doctor.json"] = CliJson.Write(DoctorJson.From(await findings));
        bundle.Files["status.json"] = WriteStatus(await status);
        bundle.Add(await settings, "settings.txt", WriteSettings);
        bundle.Add(await diagnostics, "metrics.txt", static answer => Encoding.UTF8.GetString(answer.Metrics.Span));
        bundle.Add(await diagnostics, "log.txt", static answer => Encoding.UTF8.GetString(answer.Log.Span));
        if (bundle.Missing.Count > 0)
        {
            bundle.Files["missing.txt"] = string.Concat(bundle.Missing.Select(static line => line + "\n"));
        }

        return bundle;
    }

    private void Add<TResponse>(BrokerAnswer<TResponse>[] answers, string name, Func<TResponse, string> write)
    {
        foreach (var answer in answers)
        {
            var path = $"broker-{answer.Broker}/{name}";
            if (answer.Response is { } response)
            {
                Files[path] = write(response);
            }
            else
            {
                Missing.Add(PrintableText.Escape($"{path}: {answer.Error}"));
            }
        }
    }

    private static string WriteStatus(ClusterStatus status)
    {
        var health = ClusterHealth.Of(status);
        return CliJson.Write(StatusJson.From(status, health, StatusSelection.Of(status, health, all: true)));
    }

    private static string WriteSettings(DescribeSettingsResponse answer) =>
        string.Concat(answer.Settings.Select(WriteSetting));

    private static string WriteSetting(BrokerSetting setting)
    {
        var source = setting.Source.Length > 0 ? $"  # {setting.Source}" : "";
        return PrintableText.Escape($"{setting.Name} = {setting.Value}{source}") + "\n";
    }
}
