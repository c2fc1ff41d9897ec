using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Web.Api;

/// <summary>Middleware that answers exceptions, and API errors without a body, with problem details.</summary>
internal sealed class ProblemResponses(RequestDelegate next, ILogger<ProblemResponses> logger)
{
    public static Task WriteAsync(HttpContext context, Problem problem)
    {
        var response = context.Response;
        response.StatusCode = problem.Status;
        response.Headers.RetryAfter = problem.RetryAfterSeconds?.ToString(CultureInfo.InvariantCulture);
        if (problem.Status == StatusCodes.Status401Unauthorized && context.Request.Path.StartsWithSegments("/api"))
        {
            response.Headers.WWWAuthenticate = new(["Basic realm=\"ClusterLog\", charset=\"UTF-8\"", "Bearer realm=\"ClusterLog\""]);
        }

        if (problem.Status == StatusCodes.Status413PayloadTooLarge)
        {
            response.Headers.Connection = "close";
        }

        return response.WriteAsJsonAsync(problem, (JsonSerializerOptions?)null, Problem.ContentType);
    }

    public async Task InvokeAsync(HttpContext context)
    {
        try
        {
            await next(context);
            if (context.Response is { HasStarted: false, StatusCode: >= 400 and var status } && context.Request.Path.StartsWithSegments("/api"))
            {
                await WriteAsync(context, Problem.Of(status, status switch
                {
                    StatusCodes.Status404NotFound => "No route has this path. See /openapi/v1.json.",
                    StatusCodes.Status405MethodNotAllowed =>
                        $"This path does not allow the method. It allows: {context.Response.Headers.Allow}.",
                    _ => "The body must be JSON, sent with Content-Type: application/json.",
                }));
            }
        }
        catch (Exception error) when (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
        {
            if (Problem.Of(error) is not { } problem)
            {
                logger.RequestFailed(context.GetEndpoint()?.DisplayName, error);
                problem = new(StatusCodes.Status500InternalServerError, "Internal", "Unexpected error. See the broker's log.") { IsOutcomeUnknown = true };
            }

            await WriteAsync(context, problem);
        }
    }
}
