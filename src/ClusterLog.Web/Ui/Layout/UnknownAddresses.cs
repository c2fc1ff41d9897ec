using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Ui.Layout;

/// <summary>
/// Middleware that gives a browser the <see cref="NotFoundPage"/>, with status 404, for an address without a route.
/// It runs before authentication, so that the page needs a login like any other.
/// </summary>
internal sealed class UnknownAddresses(RequestDelegate next, EndpointDataSource routes)
{
    private Endpoint Page => field ??= routes.Endpoints.First(static route => route.Metadata.Any(IsPage));

    /// <summary>Keeps the page's catch-all route from hiding the API's 404 and 405 responses.</summary>
    public static void SuppressRoute(EndpointBuilder route)
    {
        if (route.Metadata.Any(IsPage))
        {
            route.Metadata.Add(new SuppressMatchingMetadata());
        }
    }

    public Task InvokeAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (context.GetEndpoint() is null
            && HttpMethods.IsGet(request.Method)
            && !request.Path.StartsWithSegments("/api")
            && $"{request.Headers.Accept}".Contains("text/html", StringComparison.OrdinalIgnoreCase))
        {
            context.SetEndpoint(Page);

            // Not earlier: Blazor sends no body with a 404.
            response.OnStarting(() =>
            {
                if (response.StatusCode == StatusCodes.Status200OK)
                {
                    response.StatusCode = StatusCodes.Status404NotFound;
                }

                return Task.CompletedTask;
            });
        }

        return next(context);
    }

    private static bool IsPage(object metadata) => (metadata as ComponentTypeMetadata)?.Type == typeof(NotFoundPage);
}
