using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Swarm.BrowserTests;

/// <summary>
/// Simulates the proxy of Open OnDemand for one node. It sends the node's name as the Host, and sets the path of
/// cookies. Under <c>/rnode</c> it also strips the prefix, and adds it to redirects.
/// </summary>
internal sealed class OnDemandProxy : IAsyncDisposable
{
    /// <summary>The node, at which a dashboard on 127.0.0.1 cannot be reached.</summary>
    internal const string Node = "127.0.0.2";

    private readonly HttpClient _http =
        new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });

    private readonly WebApplication _app;

    internal OnDemandProxy()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(ForwardAsync);
    }

    internal string Url => $"http://{DashboardFixture.PortalHost}:{new Uri(_app.Urls.Single()).Port}/";

    internal Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext http)
    {
        if (http.Request.Path.ToUriComponent().Split('/', 5) is not ["", var mode, Node, var port, var rest])
        {
            await Results.Text("The portal").ExecuteAsync(http);
            return;
        }

        string prefix = $"/{mode}/{Node}/{port}";
        using HttpRequestMessage request = new(
            new HttpMethod(http.Request.Method),
            $"http://{Node}:{port}{(mode == "rnode" ? "" : prefix)}/{rest}{http.Request.QueryString}");
        foreach ((string name, StringValues values) in http.Request.Headers.Where(header => header.Key != "Host"))
        {
            request.Headers.TryAddWithoutValidation(name, values.ToArray());
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        http.Response.StatusCode = (int)response.StatusCode;
        foreach ((string name, IEnumerable<string> values) in response.Headers.Concat(response.Content.Headers)
            .Where(header => header.Key != "Transfer-Encoding"))
        {
            http.Response.Headers[name] = values.Select(value => name switch
            {
                "Location" when mode == "rnode" => prefix + value,
                "Set-Cookie" => $"{value}; Path={prefix}",
                _ => value,
            }).ToArray();
        }

        if (response.StatusCode != HttpStatusCode.NoContent)
        {
            await response.Content.CopyToAsync(http.Response.Body);
        }
    }
}
