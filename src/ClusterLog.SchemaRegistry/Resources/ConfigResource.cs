using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/config</c>: the configuration of the registry or of a subject.</summary>
internal static class ConfigResource
{
    // The level has one name in updates and another in results.
    private const string UpdateField = "compatibility";
    private const string ResultField = "compatibilityLevel";

    public static async Task<RegistryReply> GetAsync(RegistryCall call) =>
        ToJson(await call.Schemas.GetConfigAsync(call.Scope, call.Flag("defaultToGlobal"), call.Aborted), ResultField);

    public static async Task<RegistryReply> PutAsync(RegistryCall call)
    {
        var config = Parse(call.Body);
        var hints = config.Hints is null ? null : ConfigHints.Merge(await ReadHintsAsync(call), config.Hints);
        await call.Schemas.UpdateConfigAsync(call.Scope, config with { Hints = hints }, call.Aborted);
        return ToJson(config, UpdateField);
    }

    public static async Task<RegistryReply> DeleteAsync(RegistryCall call)
    {
        var old = await ReadForDeletionAsync(call.Schemas.GetConfigAsync(call.Scope, false, call.Aborted));
        await call.Schemas.DeleteConfigAsync(call.Scope, call.Aborted);
        return ToJson(old, ResultField);
    }

    /// <summary>Deleting a setting that a subject does not have is reported as an unknown subject.</summary>
    public static async Task<T> ReadForDeletionAsync<T>(Task<T> reading)
    {
        try
        {
            return await reading;
        }
        catch (ClusterLogException error)
            when (error.Code is ErrorCode.SubjectConfigNotSet or ErrorCode.SubjectModeNotSet)
        {
            throw new RegistryException(RegistryError.SubjectNotFound, error.Message);
        }
    }

    public static SchemaConfig Parse(ReadOnlyMemory<byte> body) => RequestJson.Read(body, static json =>
    {
        const int Code = RegistryError.OperationNotPermitted;
        json.Refuse(RegistryError.InvalidRuleSet, SchemaBody.NoRules, "defaultRuleSet", "overrideRuleSet");
        json.Refuse(Code, "send the metadata with each schema.", "defaultMetadata", "overrideMetadata");
        json.Refuse(Code, "use a new subject for a breaking change.", "compatibilityGroup");
        json.Refuse(Code, "the registry does not check for reserved fields.", "validateFields");
        json.Refuse(Code, "the registry stores no encryption keys.", "aliasForDeks");
        return new SchemaConfig
        {
            Compatibility = (json.Text(UpdateField) ?? json.Text(ResultField)) is { } level
                ? EnumText.Parse<SchemaCompatibility>(level, UpdateField, RegistryError.InvalidCompatibility)
                : null,
            Normalize = json.Flag("normalize"),
            Alias = json.Text("alias") is { } alias ? SubjectName.Parse(alias) : null,
            Hints = ConfigHints.Read(json),
        };
    });

    private static async Task<string?> ReadHintsAsync(RegistryCall call) =>
        (await call.Schemas.GetConfigAsync(call.Scope, true, call.Aborted)).Hints;

    private static JsonObject ToJson(SchemaConfig config, string levelField)
    {
        Dictionary<string, JsonNode?> fields = new()
        {
            [levelField] = config.Compatibility is { } level ? EnumText.Of(level) : null,
            ["normalize"] = config.Normalize,
            ["alias"] = config.Alias,
        };
        return new(fields.Where(static one => one.Value is not null).Concat(ConfigHints.FieldsOf(config.Hints)));
    }
}
