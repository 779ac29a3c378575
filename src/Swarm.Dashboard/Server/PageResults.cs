using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;

namespace Swarm.Dashboard.Server;

/// <summary>Writes pages, error pages and redirects.</summary>
internal static class PageResults
{
    internal static async Task PageAsync<TPage>(HttpContext http, object model)
        where TPage : IComponent
    {
        string html = await Html.RenderDocumentAsync<TPage>(model);
        http.Response.ContentType = "text/html; charset=utf-8";
        await http.Response.WriteAsync(html, http.RequestAborted);
    }

    internal static Task ProblemAsync(HttpContext http, int status, string title, string message)
    {
        http.Response.StatusCode = status;
        bool isDownload = http.Response.Headers.Remove("Content-Disposition");
        return PageAsync<ProblemPage>(
            http, new Problem(title, message, CanRecover: !isDownload && HttpMethods.IsGet(http.Request.Method)));
    }

    internal static Task ProblemAsync(HttpContext http, SwarmException failure)
    {
        (int status, string title) = Sdk.ExitCode.Of(failure.Code) switch
        {
            Sdk.ExitCode.Unreachable => (StatusCodes.Status503ServiceUnavailable,
                failure.Code == ErrorCode.PeerUnreachable ? "No agent answers" : "The swarm is not available"),
            Sdk.ExitCode.NotFound => (StatusCodes.Status404NotFound, "Not found"),
            Sdk.ExitCode.NotAllowed => (StatusCodes.Status403Forbidden, "Not allowed"),
            Sdk.ExitCode.Usage => (StatusCodes.Status400BadRequest, "Invalid request"),
            _ => (StatusCodes.Status502BadGateway, "The agent reported an error"),
        };
        return ProblemAsync(http, status, title, Format.Sentence(failure.Message));
    }

    internal static Task SeeOtherAsync(HttpContext http, string url)
    {
        // Some proxies add the prefix to a Location header, even if it has one, and others never do.
        if (http.Features.Get<PublicUrl>() is { Prefix.Length: > 0 })
        {
            return RefreshAsync(http, url);
        }

        http.Response.StatusCode = StatusCodes.Status303SeeOther;
        http.Response.Headers.Location = url;
        return Task.CompletedTask;
    }

    /// <summary>Sends the browser to a URL without an HTTP redirect.</summary>
    internal static Task RefreshAsync(HttpContext http, string url)
    {
        http.Response.Headers["Refresh"] = $"0; url={url}";
        return Results.Text("Opening the dashboard…").ExecuteAsync(http);
    }
}
