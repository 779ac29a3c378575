using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Swarm.IntegrationTests.Execution;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Movers;

/// <summary>
/// Simulates the documented Globus Auth and Transfer calls that agents use, and their documented faults, with two
/// folders as collections. Tests that use it prove nothing about the real service.
/// </summary>
internal sealed class GlobusSimulator : IAsyncDisposable
{
    internal const string Remote = "11111111-2222-3333-4444-555555555555";
    internal const string Own = "99999999-8888-7777-6666-555555555555";

    private readonly TempFolder _folder = new();
    private readonly ConcurrentDictionary<string, string> _tasks = new();
    private readonly ConcurrentDictionary<string, JsonNode> _unfinished = new();
    private WebHost? _web;
    private string _token = "";

    internal string Data => _folder.Below("remote");

    /// <summary>The number of tokens issued.</summary>
    internal int Tokens { get; private set; }

    /// <summary>The number of transfers performed.</summary>
    internal int Transfers { get; private set; }

    /// <summary>The last transfer that was submitted.</summary>
    internal JsonNode? Submitted { get; private set; }

    /// <summary>The number of submissions refused because an unfinished task has the same paths.</summary>
    internal int Conflicts { get; private set; }

    internal ConcurrentQueue<string> Canceled { get; } = new();

    /// <summary>How many of the next calls fail with an expired token.</summary>
    internal int ExpiredTokens { get; set; }

    /// <summary>How many of the next submissions are accepted but lose their reply.</summary>
    internal int LostAnswers { get; set; }

    /// <summary>A scope that every call requires, or null.</summary>
    internal string? RequiredConsent { get; set; }

    /// <summary>Whether that consent is granted without manual action.</summary>
    internal bool GivesConsent { get; set; } = true;

    /// <summary>A scope for which no token is issued, or null.</summary>
    internal string? UnknownScope { get; set; }

    /// <summary>The status that tasks report.</summary>
    internal string Status { get; set; } = "SUCCEEDED";

    /// <summary>Called before each Transfer API call is answered.</summary>
    internal Action<string> OnCall { get; set; } = _ => { };

    /// <summary>The status and body that replace the answer to a path and query; null for the usual answer.</summary>
    internal Func<string, (int Status, string Body)?> Override { get; set; } = _ => null;

    internal GlobusOptions Options => new()
    {
        ClientId = "client",
        SecretFile = _folder.Below("secret"),
        Collection = Own,
        AuthUrl = $"http://127.0.0.1:{_web!.Port}/auth",
        TransferUrl = $"http://127.0.0.1:{_web.Port}/v0.10",
    };

    internal static async Task<GlobusSimulator> StartAsync()
    {
        GlobusSimulator globus = new();
        Directory.CreateDirectory(globus.Data);
        string secret = globus._folder.Write("secret", "s3cret\n");
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        globus._web = await WebHost.StartAsync(globus.AnswerAsync);
        return globus;
    }

    /// <summary>Lets the active tasks, and all later ones, succeed.</summary>
    internal void Finish()
    {
        foreach (JsonNode transfer in _unfinished.Values)
        {
            Copy(transfer);
        }

        Status = "SUCCEEDED";
        _unfinished.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await _web!.DisposeAsync();
        _folder.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        string path = context.Request.Path.Value!;
        if (Override(path + context.Request.QueryString) is { } other)
        {
            context.Response.StatusCode = other.Status;
            await context.Response.WriteAsync(other.Body);
            return;
        }

        (int status, JsonObject body) = path.StartsWith("/auth", StringComparison.Ordinal)
            ? await GiveTokenAsync(context)
            : Authorize(context) ?? await DoAsync(path["/v0.10/".Length..], context);
        context.Response.StatusCode = status;
        await context.Response.WriteAsJsonAsync(body);
    }

    private async Task<(int, JsonObject)> GiveTokenAsync(HttpContext context)
    {
        IFormCollection form = await context.Request.ReadFormAsync();
        string expected = $"Basic {Convert.ToBase64String("client:s3cret"u8)}";
        if (context.Request.Headers.Authorization != expected || form["grant_type"] != "client_credentials")
        {
            return (401, new JsonObject { ["error"] = "invalid_client" });
        }

        if (form["scope"].ToString().Split(' ').Contains(UnknownScope))
        {
            return (400, Error("UNKNOWN_SCOPE_ERROR", "no such scope"));
        }

        _token = $"{++Tokens} {(GivesConsent ? form["scope"] : "")}".Replace(' ', '_');
        return (200, new JsonObject { ["access_token"] = _token, ["expires_in"] = 172_800 });
    }

    private (int, JsonObject)? Authorize(HttpContext context)
    {
        if (context.Request.Headers.Authorization != $"Bearer {_token}" || ExpiredTokens-- > 0)
        {
            return (401, Error("AuthenticationFailed", "Token is not active"));
        }

        if (RequiredConsent is { } scope && !_token.Contains(scope, StringComparison.Ordinal))
        {
            JsonObject error = Error("ConsentRequired", "Missing required data_access consent");
            error["required_scopes"] = new JsonArray(scope);
            return (403, error);
        }

        return null;
    }

    private async Task<(int, JsonObject)> DoAsync(string call, HttpContext context)
    {
        OnCall(call);
        string[] segments = call.Split('/');
        string path = context.Request.Query["path"].ToString();
        switch (segments[0], segments[^1])
        {
            case ("submission_id", _):
                return (200, new JsonObject { ["value"] = Guid.NewGuid().ToString() });
            case ("transfer", _):
                return Submit((await JsonNode.ParseAsync(context.Request.Body))!);
            case ("operation", "stat"):
                return Path.Exists(PlaceOf(segments[2], path))
                    ? (200, Describe(PlaceOf(segments[2], path)))
                    : (404, Error("ClientError.NotFound", "File not found"));
            case ("operation", "ls"):
                IEnumerable<string> entries = Directory.EnumerateFileSystemEntries(PlaceOf(segments[2], path));
                return (200, new JsonObject { ["DATA"] = new JsonArray([.. entries.Select(Describe)]) });
            case ("task", "cancel"):
                Canceled.Enqueue(segments[1]);
                _unfinished.TryRemove(segments[1], out _);
                return (200, new JsonObject { ["code"] = "Canceled" });
            case ("task", "event_list"):
                return (200, new JsonObject
                {
                    ["DATA"] = new JsonArray(new JsonObject
                    {
                        ["is_error"] = true,
                        ["code"] = "PERMISSION_DENIED",
                        ["details"] = "the path is read-only",
                    }),
                });
            default:
                return (200, new JsonObject { ["status"] = Status, ["bytes_transferred"] = 1 });
        }
    }

    private (int, JsonObject) Submit(JsonNode transfer)
    {
        Submitted = transfer;
        string submission = (string)transfer["submission_id"]!;
        if (!_tasks.ContainsKey(submission) && _unfinished.Values.Any(other => PathsOf(other) == PathsOf(transfer)))
        {
            Conflicts++;
            return (409, Error("Conflict", "A transfer with identical paths has not yet completed"));
        }

        bool isNew = _tasks.TryAdd(submission, $"task-{_tasks.Count}");
        if (isNew && Status == "SUCCEEDED")
        {
            Copy(transfer);
        }
        else if (isNew && Status == "ACTIVE")
        {
            _unfinished[_tasks[submission]] = transfer;
        }

        return LostAnswers-- > 0
            ? (503, Error("ServiceUnavailable", "try again"))
            : (202, new JsonObject { ["code"] = isNew ? "Accepted" : "Duplicate", ["task_id"] = _tasks[submission] });
    }

    private static string PathsOf(JsonNode transfer) => string.Join(
        '\n', transfer["DATA"]!.AsArray().Select(item => $"{item!["source_path"]} {item["destination_path"]}"));

    private void Copy(JsonNode transfer)
    {
        Transfers++;
        foreach (JsonNode? item in (JsonArray)transfer["DATA"]!)
        {
            string target = PlaceOf((string)transfer["destination_endpoint"]!, (string)item!["destination_path"]!);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(PlaceOf((string)transfer["source_endpoint"]!, (string)item["source_path"]!), target, true);
        }
    }

    private string PlaceOf(string collection, string path) => collection == Own ? path : Data + path;

    private static JsonObject Describe(string path)
    {
        bool isFolder = Directory.Exists(path);
        return new JsonObject
        {
            ["name"] = Path.GetFileName(path),
            ["type"] = isFolder ? "dir" : "file",
            ["size"] = isFolder ? 4096 : new FileInfo(path).Length,
            ["last_modified"] = File.GetLastWriteTimeUtc(path).ToString("u"),
            ["permissions"] = "0644",
        };
    }

    private static JsonObject Error(string code, string message) => new() { ["code"] = code, ["message"] = message };
}
