using System.Reflection;
using Microsoft.AspNetCore.StaticFiles;

namespace ClusterLog.Web.Ui.Layout;

/// <summary>Serves scripts and styles from this assembly's resources, so that they depend on no directory.</summary>
internal static class EmbeddedAssets
{
    private static readonly Assembly Assembly = typeof(EmbeddedAssets).Assembly;
    private static readonly string Version = Assembly.ManifestModule.ModuleVersionId.ToString("N");
    private static readonly FileExtensionContentTypeProvider ContentTypes = new();

    /// <summary>The address changes with the build, so browsers may cache it for good.</summary>
    public static string Url(string name) => $"/assets/{name}?v={Version}";

    public static Task ServeAsync(HttpContext context)
    {
        var name = $"assets/{context.Request.RouteValues["name"]}";
        if (!ContentTypes.TryGetContentType(name, out var type) || Assembly.GetManifestResourceStream(name) is not { } content)
        {
            return Results.NotFound().ExecuteAsync(context);
        }

        context.Response.Headers.CacheControl = context.Request.Query["v"] == Version ? "public, max-age=31536000, immutable" : "no-cache";
        return Results.Stream(content, type + "; charset=utf-8").ExecuteAsync(context);
    }
}
