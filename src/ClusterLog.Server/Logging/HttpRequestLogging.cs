using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Serilog;
using Serilog.Events;
using Serilog.Extensions.Hosting;

namespace ClusterLog.Server.Logging;

/// <summary>Logs each request to the HTTP port at debug level, to diagnose failing probes and slow scrapes.</summary>
internal sealed class HttpRequestLogging(ILogger logger) : IStartupFilter
{
    public void AddTo(IServiceCollection services)
    {
        if (logger.IsEnabled(LogEventLevel.Debug))
        {
            services.AddSingleton(new DiagnosticContext(logger)).AddSingleton<IStartupFilter>(this);
        }
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
        next(application.UseSerilogRequestLogging(options =>
        {
            options.Logger = logger;

            // A readiness probe's 503 is routine, and Kestrel logs exceptions itself.
            options.GetLevel = static (_, _, _) => LogEventLevel.Debug;
        }).Use(MarkAbortedAsync));

    /// <summary>Gives a client that disconnected status 499, as Kestrel does, instead of 500.</summary>
    internal static async Task MarkAbortedAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (Exception error)
            when (error is OperationCanceledException or IOException && context.RequestAborted.IsCancellationRequested)
        {
            if (!context.Response.HasStarted)
            {
                context.Response.StatusCode = StatusCodes.Status499ClientClosedRequest;
            }
        }
    }
}
