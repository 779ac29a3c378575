using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Sdk;

namespace Swarm.Dashboard.Server;

/// <summary>The routes of the pages, and of the forms that cancel, retry, approve and reject.</summary>
internal sealed class PageRoutes(AgentConnection agents, CampaignDetails details)
{
    private const string Campaign = "/campaigns/{campaign}";
    private const string Activity = Campaign + "/activities/{activity}";
    private const string CancelReason = "canceled in the dashboard";

    private readonly SwarmClient _client = agents.Client;
    private readonly TraceCache _traces = new(agents.Client);
    private readonly LogCache _logs =
        new((query, token) => LogTail.ReadAsync(agents.Client, query, token), agents.Time);

    internal void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", Connected(ShowCampaignsAsync));
        routes.MapGet("/campaigns", http => PageResults.SeeOtherAsync(http, Urls.Home));
        routes.MapGet("/swarm", Connected(async http => await PageResults.PageAsync<SwarmPage>(
            http, await SwarmModel.ReadAsync(_client, agents.Time, http.RequestAborted))));
        routes.MapGet("/data", Connected(http => ShowFilesAsync(http, Query(http, "ref"))));
        routes.MapGet("/texts/{digest}", Connected(ShowTextAsync));
        routes.MapGet(Campaign, OfCampaign(ShowOverviewAsync));
        routes.MapGet(Campaign + "/activities", OfCampaign(ShowActivitiesAsync));
        routes.MapGet(Campaign + "/statistics", OfCampaign(ShowStatisticsAsync));
        routes.MapGet(Campaign + "/definition", OfCampaign(ShowDefinitionAsync));
        routes.MapGet(Campaign + "/runs", OfCampaign(ShowRunsAsync));
        routes.MapGet(Campaign + "/log", OfCampaign(ShowLogAsync));
        routes.MapGet(Campaign + "/data", OfCampaign(async (http, view) => await PageResults.PageAsync<DataPage>(
            http, await DataModel.ReadAsync(_client, view, agents.Time, http.RequestAborted))));
        routes.MapGet(Activity, OfCampaign(ShowActivityAsync));
        routes.MapGet(Activity + "/lineage", OfCampaign(ShowLineageAsync));
        routes.MapPost(Campaign + "/cancel", Order((http, view) =>
            _client.CancelCampaignAsync(view.Trace.Id, CancelReason, http.RequestAborted)));
        routes.MapPost(Campaign + "/retry", Order((http, view) =>
            _client.RetryCampaignAsync(view.Trace.Id, [], http.RequestAborted)));
        routes.MapPost(Activity + "/cancel", Order((http, view) => _client.CancelActivitiesAsync(
            view.Trace.Id, [$"@{Find(http, view).Index}"], CancelReason, http.RequestAborted)));
        routes.MapPost(Activity + "/approve", Order((http, view) =>
            _client.ApproveAsync(view.Trace.Id, $"@{Find(http, view).Index}", "", http.RequestAborted)));
        routes.MapPost(Activity + "/reject", Order((http, view) =>
            _client.RejectAsync(view.Trace.Id, $"@{Find(http, view).Index}", "", http.RequestAborted)));
        routes.MapPost(Activity + "/retry", Order((http, view) =>
            _client.RetryCampaignAsync(view.Trace.Id, [$"@{Find(http, view).Index}"], http.RequestAborted)));
    }

    private static string Query(HttpContext http, string name) => http.Request.Query[name].FirstOrDefault() ?? "";

    private static int Number(HttpContext http, string name) =>
        int.TryParse(Query(http, name), out int number) ? Math.Max(0, number) : 0;

    private static double? Seconds(HttpContext http, string name) =>
        double.TryParse(Query(http, name), out double seconds) && double.IsFinite(seconds) ? seconds : null;

    // Links use the index; a name works too, for URLs that users type.
    private static TracedActivity Find(HttpContext http, CampaignView view)
    {
        string selector = (string)http.GetRouteValue("activity")!;
        return (int.TryParse(selector, out int index) ? view.Trace.Activities.ElementAtOrDefault(index) : null)
            ?? view.Trace.Activities.FirstOrDefault(activity => activity.Name == selector)
            ?? throw new SwarmException(
                ErrorCode.UnknownActivity, $"Campaign {view.Trace.Id} has no activity '{Printable.Of(selector)}'.");
    }

    private async Task ShowActivitiesAsync(HttpContext http, CampaignView view)
    {
        ActivitiesModel list = new(
            view, Query(http, "q"), Query(http, "state"), Query(http, "agent"), Query(http, "kind"),
            Query(http, "sort"), Number(http, "page"))
        {
            Where = new MetadataFilter(Query(http, "where")),
        };
        await PageResults.PageAsync<ActivitiesPage>(http, await details.CompleteAsync(list, http.RequestAborted));
    }

    private async Task ShowActivityAsync(HttpContext http, CampaignView view)
    {
        ActivityModel activity = await ActivityModel.ReadAsync(
            _client, view, Find(http, view), Number(http, "attempt"), agents.Time, http.RequestAborted);
        await PageResults.PageAsync<ActivityPage>(
            http, activity with { Metadata = await details.MetadataOfAsync(view, http.RequestAborted) });
    }

    private async Task ShowCampaignsAsync(HttpContext http)
    {
        CampaignsModel list = new(
            await _client.ListCampaignsAsync(CampaignsModel.MaxCampaigns, http.RequestAborted),
            agents.Time.GetUtcNow(), Query(http, "q"), Query(http, "state"), Query(http, "owner"), Number(http, "page"))
        {
            Where = new MetadataFilter(Query(http, "where")),
            Problems = [.. (await HealthRow.ReadAsync(_client, http.RequestAborted)).Where(one => !one.IsNote)],
        };
        await PageResults.PageAsync<CampaignsPage>(http, await details.CompleteAsync(list, http.RequestAborted));
    }

    private async Task ShowRunsAsync(HttpContext http, CampaignView view) =>
        await PageResults.PageAsync<RunsPage>(http, await details.RunsOfAsync(view, http.RequestAborted));

    private async Task ShowLogAsync(HttpContext http, CampaignView view)
    {
        LogFilter filter = new(
            Query(http, "q"), Query(http, "kind"), Query(http, "state") == "failed", Number(http, "from"),
            Number(http, "skip"));
        await PageResults.PageAsync<LogPage>(
            http, await LogModel.ReadAsync(_logs, view, filter, agents.Time, http.RequestAborted));
    }

    private async Task ShowFilesAsync(HttpContext http, string reference) => await PageResults.PageAsync<FilesPage>(
        http, new FilesModel(reference, await _client.LocateAsync(reference, http.RequestAborted)));

    private async Task ShowOverviewAsync(HttpContext http, CampaignView view) =>
        await PageResults.PageAsync<OverviewPage>(http, await Overview.ReadAsync(
            _client,
            view,
            new OverviewOptions(Query(http, "graph"), Seconds(http, "from"), Seconds(http, "to")),
            agents.AgentFlag,
            http.RequestAborted));

    private async Task ShowStatisticsAsync(HttpContext http, CampaignView view)
    {
        view.Baselines ??= await _client.ReadBaselinesAsync(view.Trace, http.RequestAborted);
        await PageResults.PageAsync<StatisticsPage>(http, view);
    }

    private async Task ShowDefinitionAsync(HttpContext http, CampaignView view) =>
        await PageResults.PageAsync<DefinitionPage>(
            http, (view, await _client.ReadDefinitionAsync(view.Trace.Id, http.RequestAborted)));

    private async Task ShowTextAsync(HttpContext http) => await PageResults.PageAsync<TextPage>(
        http,
        await TextPreview.ReadAsync(_client, FileRoutes.DigestOf(http), Query(http, "name"), http.RequestAborted));

    private async Task ShowLineageAsync(HttpContext http, CampaignView view) =>
        await PageResults.PageAsync<LineagePage>(
            http, await _client.ReadLineageAsync($"{view.Trace.Id}/@{Find(http, view).Index}", http.RequestAborted));

    private RequestDelegate Connected(RequestDelegate handle) => async http =>
    {
        await agents.SelectAsync(http.RequestAborted);
        await handle(http);
    };

    // A page is redirected to the campaign's id, because a name or 'last' can later mean another campaign.
    private RequestDelegate OfCampaign(Func<HttpContext, CampaignView, Task> handle) => Connected(async http =>
    {
        string selector = (string)http.GetRouteValue("campaign")!;
        CampaignView view = await _traces.GetAsync(selector, http.RequestAborted);
        if (HttpMethods.IsGet(http.Request.Method) && http.GetRouteValue("activity") is null)
        {
            view.Context = await details.ContextOfAsync(view, http.RequestAborted);
        }

        string rest = string.Concat(http.Request.Path.ToUriComponent().Split('/').Skip(3).Select(part => "/" + part));
        await (selector == view.Trace.Id || !HttpMethods.IsGet(http.Request.Method) ? handle(http, view)
            : PageResults.SeeOtherAsync(http, Urls.Campaign(view.Trace.Id) + rest + http.Request.QueryString));
    });

    private RequestDelegate Order(Func<HttpContext, CampaignView, Task> send) => OfCampaign(async (http, view) =>
    {
        await send(http, view);
        await PageResults.SeeOtherAsync(http, http.GetRouteValue("activity") is null
            ? Urls.Campaign(view.Trace.Id) : Urls.Activity(view.Trace.Id, Find(http, view).Index));
    });
}
