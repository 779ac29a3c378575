using System.Text.Json.Nodes;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Outages, queues and large folders of the simulated Globus, with the pauses skipped.</summary>
public sealed class GlobusFaultTests : TestWithPrograms, IAsyncLifetime
{
    private const string Input = $"globus://{GlobusSimulator.Remote}/in";

    private readonly SkippingTime _time = new();
    private GlobusSimulator _globus = null!;
    private IDataMover _mover = null!;

    public async ValueTask InitializeAsync()
    {
        _globus = await GlobusSimulator.StartAsync();
        _mover = Moves.Mover("globus", new MoverOptions { Globus = _globus.Options }, _time);
        await File.WriteAllTextAsync(Path.Combine(_globus.Data, "in"), "one");
    }

    public async ValueTask DisposeAsync() => await _globus.DisposeAsync();

    [Fact]
    public async Task An_error_page_of_globus_auth_is_retried()
    {
        int pages = 2;
        _globus.Override = url => Has(url, "/auth") && pages-- > 0 ? (503, "<html>Service Unavailable</html>") : null;

        Assert.Equal(3, Assert.Single(await _mover.ListAsync(Input)).SizeBytes);
    }

    [Theory]
    [InlineData("\"nice_status\":\"Queued\"", 0)]
    [InlineData("\"nice_status\":\"OK\"", 0)]
    [InlineData("\"is_paused\":true", 0)]
    [InlineData("\"nice_status\":\"CONNECT_FAILED\"", 1)]
    public async Task Only_a_task_that_is_stuck_is_canceled(string state, int canceled)
    {
        _globus.Override = url => url.EndsWith("/task-0", StringComparison.Ordinal) && _time.Skipped.TotalHours < 1
            ? (200, $$"""{"status":"ACTIVE","bytes_transferred":0,{{state}}}""") : null;

        Exception? failure = await Record.ExceptionAsync(FetchAsync);

        Assert.Equal((canceled, canceled > 0), (_globus.Canceled.Count, failure is SwarmException));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(45)]
    public async Task Failed_polls_make_no_second_transfer(int minutes)
    {
        _globus.Override = url => Has(url, "/task/") && _time.Skipped.TotalMinutes < minutes ? (500, "{}") : null;

        Exception? failure = await Record.ExceptionAsync(FetchAsync);
        await (failure is null ? Task.CompletedTask : FetchAsync());

        Assert.Equal((minutes > 30, 1), (failure is SwarmException, _globus.Transfers));
    }

    [Fact]
    public async Task A_folder_is_listed_page_by_page()
    {
        _globus.Override = url => Has(url, "/stat") ? (200, """{"type":"dir"}""")
            : Has(url, "offset=0") ? (200, Page(0, 100_000))
            : Has(url, "offset=100000") ? (200, Page(100_000, 2)) : null;

        Assert.Equal(100_002, (await _mover.ListAsync(Input)).DistinctBy(file => file.Path).Count());

        static string Page(int from, int count) => new JsonObject
        {
            ["DATA"] = new JsonArray(
                [.. Enumerable.Range(from, count).Select(i => Entry($"{i}"))]),
        }.ToJsonString();

        static JsonObject Entry(string name) => new() { ["name"] = name, ["type"] = "file" };
    }

    [Fact]
    public async Task A_folder_that_is_too_large_to_list_is_refused_at_once()
    {
        _globus.Override =
            url => Has(url, "/stat") ? (502, """{"code":"ExternalError.DirListingFailed.SizeLimit"}""") : null;

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => _mover.ListAsync(Input));

        Assert.Equal((ErrorCode.BadReference, TimeSpan.Zero), (refused.Code, _time.Skipped));
    }

    [Theory]
    [InlineData("invalid_symlink", "a broken link")]
    [InlineData("pipe", "a special file (pipe)")]
    public async Task An_entry_that_is_no_file_fails_the_listing(string type, string kind)
    {
        _globus.Override = url => Has(url, "/operation")
            ? (200, $$"""{"type":"dir","DATA":[{"name":"a","type":"file"},{"name":"b","type":"{{type}}"}]}""") : null;

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => _mover.ListAsync(Input));

        Assert.Equal(ErrorCode.BadReference, refused.Code);
        Assert.StartsWith($"'{Input}/b' is {kind}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_consent_fails_at_once_and_blocks_no_other_collection()
    {
        _globus.RequiredConsent = _globus.UnknownScope = "data_access";

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => _mover.ListAsync(Input));
        _globus.RequiredConsent = null;

        Assert.Equal((ErrorCode.NotAllowed, TimeSpan.Zero), (refused.Code, _time.Skipped));
        Assert.Contains("for data_access, or use a guest collection", refused.Message, StringComparison.Ordinal);
        Assert.Single(await _mover.ListAsync(Input));
    }

    [Theory]
    [InlineData("""{"required_scopes":["data_access"]}""")]
    [InlineData("""{"authorization_parameters":{"required_scopes":["data_access"]}}""")]
    public async Task A_call_is_repeated_if_another_has_already_requested_its_consent(string refusal)
    {
        _globus.RequiredConsent = "data_access";
        await _mover.ListAsync(Input);
        int refusals = 1;
        _globus.Override = url => Has(url, "/stat") && refusals-- > 0 ? (403, refusal) : null;

        Assert.Single(await _mover.ListAsync(Input));
    }

    [Fact]
    public async Task A_full_quota_is_reported_at_once_and_awaited_like_any_full_destination()
    {
        _globus.Override = url => !url.EndsWith("/task-0", StringComparison.Ordinal) ? null
            : (bool?)_globus.Submitted!["fail_on_quota_errors"] == true
                ? (200, """{"status":"FAILED","fatal_error":{"description":"storage quota exceeded"}}""")
            : (200, """{"status":"ACTIVE","nice_status":"QUOTA_EXCEEDED"}""");

        SwarmException full = await Assert.ThrowsAsync<SwarmException>(FetchAsync);

        Assert.Equal((Outage.BusyServer, TimeSpan.Zero), (full.Outage, _time.Skipped));
    }

    [Fact]
    public async Task An_unfinished_task_with_the_same_paths_is_awaited_like_a_busy_server()
    {
        // The first download gives up, and cannot cancel its task.
        _globus.Status = "ACTIVE";
        _globus.Override = url => Has(url, "/task/") ? (500, "{}") : null;
        await Assert.ThrowsAsync<SwarmException>(FetchAsync);
        File.Delete(_files.Below("data.globus"));

        SwarmException conflict = await Assert.ThrowsAsync<SwarmException>(FetchAsync);

        Assert.Equal((Outage.BusyServer, 1), (conflict.Outage, _globus.Conflicts));
    }

    private static bool Has(string url, string part) => url.Contains(part, StringComparison.Ordinal);

    private Task FetchAsync() => _mover.FetchAsync(Moves.Of(Input, _files.Below("data")));
}
