using System.Globalization;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace ClusterLog.Web.Api;

/// <summary>Explains why a request could not be bound. The framework's messages name .NET types.</summary>
internal static class BindingErrors
{
    public static string Describe(HttpContext context, RouteEndpoint route) =>
        FindInBody(context, route)
        ?? route.Metadata.OfType<IParameterBindingMetadata>()
            .Where(static parameter => parameter.HasTryParse)
            .Select(parameter => FindInParameter(context.Request, parameter))
            .FirstOrDefault(static error => error is not null)
        ?? "The request does not match this route. See /openapi/v1.json.";

    private static string? FindInBody(HttpContext context, RouteEndpoint route)
    {
        // JsonBodies has replaced a JSON body with a copy in memory.
        if (route.Metadata.GetMetadata<IAcceptsMetadata>()?.RequestType is not { } type
            || context.Request.Body is not MemoryStream body)
        {
            return null;
        }

        body.Position = 0;
        var json = context.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value;
        return new BodyErrors(json.SerializerOptions).Find(body, type);
    }

    private static string? FindInParameter(HttpRequest request, IParameterBindingMetadata parameter)
    {
        var (place, text) = request.RouteValues[parameter.Name] is string segment
            ? ("path", segment)
            : ("query", (string?)request.Query[parameter.Name]);
        var type = parameter.ParameterInfo.ParameterType;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (text is null || IsConvertible(text, type))
        {
            return null;
        }

        var problem = Require.IsOverflow(text, type) ? "is out of range" : $"must be {Require.Describe(type)}";
        return $"The {place} parameter '{parameter.Name}' {problem}; found '{PrintableText.Shorten(text)}'.";
    }

    private static bool IsConvertible(string text, Type type)
    {
        try
        {
            _ = Convert.ChangeType(text, type, CultureInfo.InvariantCulture);
            return true;
        }
        catch (Exception error) when (error is FormatException or OverflowException or InvalidCastException)
        {
            return false;
        }
    }
}
