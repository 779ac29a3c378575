using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Server;

/// <summary>The dashboard's web server. It is a client of the control API.</summary>
public sealed class DashboardServer : IAsyncDisposable
{
    private const int MaxConnections = 256;

    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromSeconds(2);

    private readonly WebApplication _app;
    private readonly CampaignDetails _details;

    private DashboardServer(WebApplication app, CampaignDetails details, AccessGuard guard)
    {
        (_app, _details, Port) = (app, details, new Uri(app.Urls.Single()).Port);
        Url = guard.UrlAt(Port);
    }

    /// <summary>The port on which it listens.</summary>
    public int Port { get; }

    /// <summary>The address with the token that admits a browser.</summary>
    public Uri Url { get; }

    /// <summary>Starts serving.</summary>
    /// <param name="agents">The connection to the swarm.</param>
    /// <param name="address">Where it listens.</param>
    /// <param name="reportBug">Receives an unexpected exception, after which the server continues.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<DashboardServer> StartAsync(
        AgentConnection agents, DashboardAddress address, Action<Exception> reportBug,
        CancellationToken cancellationToken)
    {
        // The empty builder reads no configuration, so no environment variable can add a listening address.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(address.Address, address.Port);
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = MaxConnections;
            kestrel.Limits.MaxRequestBodySize = 4096;
        });
        builder.Services.AddRoutingCore().AddSingleton<IHostLifetime, CallerLifetime>();
        WebApplication app = builder.Build();
        AccessGuard guard = new(address.PublicUrl);
        app.Use(guard.InvokeAsync);
        app.Use((http, next) => HandleFailuresAsync(http, next, reportBug));
        app.UseRouting();
        MapAsset(app, "dashboard.css", "text/css", StaticFiles.Styles);
        MapAsset(app, "dashboard.js", "text/javascript", StaticFiles.Script);
        MapAsset(app, "icon.svg", "image/svg+xml", StaticFiles.Icon);
        CampaignDetails details = new(agents.Client, agents.Time, app.Lifetime.ApplicationStopping);
        new PageRoutes(agents, details).Map(app);
        new FileRoutes(agents).Map(app);
        try
        {
            await app.StartAsync(cancellationToken);
            return new DashboardServer(app, details, guard);
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource limit = new(s_stopTimeout);
        await _app.StopAsync(limit.Token);
        await _details.JoinAsync();
        await _app.DisposeAsync();
    }

    private static void MapAsset(WebApplication app, string name, string type, string content) =>
        app.MapGet($"/assets/{name}", http => Results.Text(content, $"{type}; charset=utf-8").ExecuteAsync(http));

    private static async Task HandleFailuresAsync(HttpContext http, RequestDelegate next, Action<Exception> reportBug)
    {
        try
        {
            await next(http);
            if (http.GetEndpoint() is null)
            {
                await PageResults.ProblemAsync(http, 404, "Not found", "The dashboard has no page at this address.");
            }
        }
        catch (Exception) when (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested)
        {
            // Breaking the connection tells the browser that a download is incomplete.
            http.Abort();
        }
        catch (SwarmException failure)
        {
            await PageResults.ProblemAsync(http, failure);
        }
        catch (Exception bug) when (bug is not OutOfMemoryException)
        {
            reportBug(bug);
            await PageResults.ProblemAsync(
                http, 500, "Internal error", "The terminal of 'swarm dashboard' has the details. Please report them.");
        }
    }

    /// <summary>Leaves signals to the command that starts the server.</summary>
    private sealed class CallerLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
