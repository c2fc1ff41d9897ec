using System.Text.Json.Nodes;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/mode</c>: the mode of the registry or of a subject.</summary>
internal static class ModeResource
{
    public static async Task<RegistryReply> GetAsync(RegistryCall call) =>
        ToJson(await call.Schemas.GetModeAsync(call.Scope, call.Flag("defaultToGlobal"), call.Aborted));

    public static async Task<RegistryReply> PutAsync(RegistryCall call)
    {
        var text = RequestJson.Read(call.Body, static json => json.Text("mode"));
        var mode = EnumText.Parse<SchemaMode>(text, "mode", RegistryError.InvalidMode);
        await call.Schemas.SetModeAsync(call.Scope, mode, call.Flag("force"), call.Aborted);
        return ToJson(mode);
    }

    public static async Task<RegistryReply> DeleteAsync(RegistryCall call)
    {
        var old = await ConfigResource.ReadForDeletionAsync(call.Schemas.GetModeAsync(call.Scope, false, call.Aborted));
        await call.Schemas.DeleteModeAsync(call.Scope, call.Aborted);
        return ToJson(old);
    }

    private static JsonObject ToJson(SchemaMode mode) => new() { ["mode"] = EnumText.Of(mode) };
}
