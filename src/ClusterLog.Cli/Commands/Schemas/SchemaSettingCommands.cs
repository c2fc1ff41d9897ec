using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema config` and `mode`. Each applies its change, if any, and prints the result.</summary>
internal static class SchemaSettingCommands
{
    private const string SubjectHelp = "Subject name. Default: the whole registry";

    public static Command Config(CliHost host)
    {
        var subject = SchemaCommand.OptionalSubject(SubjectHelp);
        var level = SchemaCommand.Word<SchemaCompatibility>("--compatibility", "LEVEL", "Set the level");
        var normalize = Options.Create(
            "--normalize",
            "true|false",
            "Set whether all schemas are normalized",
            "true or false",
            static (string text, out bool? value) => (value = bool.TryParse(text, out var on) ? on : null) is not null);
        var reset = new Option<bool>("--reset") { Description = "Return to the default configuration" };
        var command = new CliCommand(
            "config",
            "Show or change the compatibility level of a subject or the registry",
            new("Show a subject's level", "clusterlog schema config orders-value"),
            new("Change the default for all subjects", "clusterlog schema config --compatibility full"))
        {
            subject, level, normalize, reset,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (schemas, name) = (run.Client.Admin.Schemas, run.Parse.GetValue(subject));
            var change = new SchemaConfig
            {
                Compatibility = run.Parse.GetValue(level),
                Normalize = run.Parse.GetValue(normalize),
            };
            await ((run.Parse.GetValue(reset), change != SchemaConfig.Empty) switch
            {
                (true, true) => throw new UsageException("--reset cannot be combined with a new value."),
                (true, false) => schemas.DeleteConfigAsync(name, run.Cancel),
                (false, true) => schemas.UpdateConfigAsync(name, change, run.Cancel),
                _ => Task.CompletedTask,
            });
            var config = await schemas.GetConfigAsync(name, cancellationToken: run.Cancel);
            var inForce = SchemaWords.Of(config.Compatibility.GetValueOrDefault());
            var json = new SchemaConfigJson(name, inForce, config.Normalize is true);
            return await run.WriteAsync(
                json, $"Compatibility  {json.Compatibility}\nNormalize      {(json.Normalize ? "true" : "false")}\n");
        });
    }

    public static Command Mode(CliHost host)
    {
        var subject = SchemaCommand.OptionalSubject(SubjectHelp);
        var set = SchemaCommand.Word<SchemaMode>("--set", "MODE", "Set the mode");
        var force = new Option<bool>("--force") { Description = "Allow import mode although schemas exist" };
        var reset = new Option<bool>("--reset") { Description = "Return to the default mode" };
        var command = new CliCommand(
            "mode",
            "Show or change whether a subject or the registry is writable, read-only or importing",
            new("Prepare for schemas from another registry", "clusterlog schema mode --set import"),
            new("Freeze a subject", "clusterlog schema mode orders-value --set readonly"))
        {
            subject, set, force, reset,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (schemas, name) = (run.Client.Admin.Schemas, run.Parse.GetValue(subject));
            await ((run.Parse.GetValue(reset), run.Parse.GetValue(set)) switch
            {
                (true, not null) => throw new UsageException("Use either --set or --reset."),
                (true, null) => schemas.DeleteModeAsync(name, run.Cancel),
                (false, { } wanted) => schemas.SetModeAsync(name, wanted, run.Parse.GetValue(force), run.Cancel),
                _ => Task.CompletedTask,
            });
            var mode = SchemaWords.Of(await schemas.GetModeAsync(name, cancellationToken: run.Cancel));
            return await run.WriteAsync(new SchemaModeJson(name, mode), mode + "\n");
        });
    }
}
