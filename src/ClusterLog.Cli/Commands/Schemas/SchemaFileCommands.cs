using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema register` and `check`.</summary>
internal static class SchemaFileCommands
{
    public static Command Register(CliHost host)
    {
        var (subject, file) = (SchemaCommand.Subject(), new SchemaFileOptions());
        var normalize = new Option<bool>("--normalize")
        {
            Description = "Remove differences that have no meaning, such as the order of JSON keys",
        };
        var id = Options.Integer("--id", "The id to keep. Only in import mode", 1);
        var version = Options.Integer("--version", "The version to keep. Only in import mode", 1);
        var command = new CliCommand(
            "register",
            "Add a schema to a subject as its next version",
            new("Register an Avro schema", "clusterlog schema register orders-value order.avsc"),
            new("Resolve an import", "clusterlog schema register orders-value order.proto --reference a.proto=a:2"))
        {
            subject, file.File, file.Format, file.References, normalize, id, version,
        };
        command.Details = "If the subject already has the schema, this prints its version and changes nothing.";
        return AccountRun.Bind(host, command, async run =>
        {
            var one = await run.Client.Admin.Schemas.RegisterAsync(
                run.Parse.GetRequiredValue(subject),
                await file.ReadAsync(run),
                run.Parse.GetValue(normalize),
                run.Parse.GetValue(id) ?? 0,
                run.Parse.GetValue(version) ?? 0,
                run.Cancel);
            return await run.WriteAsync(
                SchemaVersionJson.From(one),
                $"Registered as version {one.Version} of {PrintableText.Escape(one.Subject)}, with id {one.Id}.\n");
        });
    }

    public static Command Check(CliHost host)
    {
        var (subject, file) = (SchemaCommand.Subject(), new SchemaFileOptions());
        var level = SchemaCommand.Word<SchemaCompatibility>(
            "--compatibility", "LEVEL", "Check at this level instead of the subject's");
        var version = Options.Integer("--version", "Check against only this version", 1);
        var command = new CliCommand(
            "check",
            "Test whether a schema is compatible with a subject, without registering it",
            new("Fail a build on a breaking change", "clusterlog schema check orders-value order.avsc"),
            new("Be stricter", "clusterlog schema check orders-value order.avsc --compatibility full_transitive"))
        {
            subject, file.File, file.Format, file.References, level, version,
        };
        command.Details =
            "Exits with 0 if the schema is compatible or the subject is new, with 3 and the reasons if it is "
            + "incompatible, and with 1 on any error, such as an invalid schema or an unreachable cluster.";
        return AccountRun.Bind(host, command, async run =>
        {
            var (schemas, name) = (run.Client.Admin.Schemas, run.Parse.GetRequiredValue(subject));
            var schema = await file.ReadAsync(run);
            var chosen = run.Parse.GetValue(level);
            var reasons = await schemas.CheckCompatibilityAsync(
                name, schema, run.Parse.GetValue(version), chosen, run.Cancel);
            chosen ??= (await schemas.GetConfigAsync(name, cancellationToken: run.Cancel)).Compatibility;
            var exists = reasons.Count > 0 || await Existence.TryAsync(
                () => schemas.GetVersionAsync(name, cancellationToken: run.Cancel), ErrorCode.UnknownSubject, true);
            var result = new SchemaCheckJson(name, reasons.Count == 0, !exists, SchemaWords.Of(chosen!.Value), reasons);
            await run.WriteAsync(result, TextOf(result));
            return result.IsCompatible ? ExitCode.Success : ExitCode.Incompatible;
        });
    }

    private static string TextOf(SchemaCheckJson result)
    {
        var subject = PrintableText.Escape(result.Subject);
        var reasons = string.Concat(result.Reasons.Select(static reason => $"  {PrintableText.Escape(reason)}\n"));
        return result switch
        {
            { IsNewSubject: true } => $"The schema is valid, and {subject} has no versions to check against.\n",
            { IsCompatible: true } => $"Compatible with {subject} ({result.Compatibility}).\n",
            _ => $"Incompatible with {subject} ({result.Compatibility}):\n{reasons}",
        };
    }
}
