using System.Text.Json.Nodes;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// One Globus transfer, from submission to completion. With a state file, the submission id is stored before
/// submitting, so retries, even by a later process, refer to the same transfer.
/// </summary>
/// <remarks>An upload's state ends with its attempt, so no later attempt could find its task.</remarks>
internal sealed class GlobusTask(GlobusClient calls, string? statePath, bool isUpload, MoverTools tools)
{
    private static readonly TimeSpan s_firstPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_maxPollInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan s_queueLimit = TimeSpan.FromDays(7);
    private static readonly string[] s_counters = ["bytes_transferred", "bytes_checksummed", "subtasks_succeeded"];

    private bool _hasEnded;

    /// <summary>Submits a transfer, or finds the earlier submission, and waits for it to finish.</summary>
    /// <returns>The number of bytes transferred.</returns>
    /// <exception cref="SwarmException">
    /// The transfer failed or needs manual action; Globus no longer works on it.
    /// </exception>
    internal async Task<long> RunAsync(JsonObject transfer, CancellationToken cancellationToken)
    {
        transfer["submission_id"] = await GetSubmissionIdAsync(cancellationToken);
        string? id = null;
        try
        {
            id = await SubmitAsync(transfer, cancellationToken);
            await (isUpload && statePath is not null
                ? File.AppendAllTextAsync(statePath, $"\n{id}", CancellationToken.None) : Task.CompletedTask);
            long bytes = await WaitAsync(id, cancellationToken);
            DeleteState();
            return bytes;
        }
        catch (Exception failure) when (failure is OperationCanceledException
            || (failure is SwarmException known
                && (id is not null || (isUpload && known.Code == ErrorCode.PeerUnreachable))))
        {
            // Keep the state file while the task may still run, so that the next try finds it instead of submitting
            // another.
            if (_hasEnded || await CancelAsync(id, transfer))
            {
                DeleteState();
            }

            throw;
        }
    }

    /// <summary>Cancels the upload that an earlier process has submitted, and that nobody follows any more.</summary>
    internal async Task AbandonAsync()
    {
        if (await ReadStateAsync() is [_, var id, ..] && await CancelAsync(id, []))
        {
            DeleteState();
        }
    }

    // The submission id and, for an upload, the task's.
    private async Task<string[]> ReadStateAsync() =>
        File.Exists(statePath) ? await File.ReadAllLinesAsync(statePath, CancellationToken.None) : [];

    private async Task<string> GetSubmissionIdAsync(CancellationToken cancellationToken)
    {
        if (await ReadStateAsync() is [{ Length: > 0 } stored, ..])
        {
            return stored;
        }

        JsonNode given = await calls.CallAsync(HttpMethod.Get, "submission_id", null, cancellationToken);
        string number = given.Required("value");
        if (statePath is not null)
        {
            await File.WriteAllTextAsync(statePath, number, cancellationToken);
        }

        return number;
    }

    private void DeleteState()
    {
        if (statePath is not null)
        {
            File.Delete(statePath);
        }
    }

    private async Task<string> SubmitAsync(JsonObject transfer, CancellationToken cancellationToken) =>
        Uri.EscapeDataString(
            (await calls.CallAsync(HttpMethod.Post, "transfer", transfer, cancellationToken)).Required("task_id"));

    private async Task<long> WaitAsync(string id, CancellationToken cancellationToken)
    {
        TimeProvider time = tools.Time;
        double progress = -1;
        long lastProgress = time.GetTimestamp();
        long lastActive = lastProgress;
        long lastAnswer = lastProgress;
        for (TimeSpan pause = s_firstPoll; ; pause = pause < s_maxPollInterval ? pause * 1.5 : s_maxPollInterval)
        {
            bool mayFail = time.GetElapsedTime(lastAnswer) < s_stallTimeout;
            if (await PollAsync(id, mayFail, cancellationToken) is { } task)
            {
                lastAnswer = time.GetTimestamp();
                switch (task.Text("status"))
                {
                    case "SUCCEEDED":
                        return task.Number("bytes_transferred") ?? 0;
                    case "FAILED":
                        _hasEnded = true;
                        throw await ExplainAsync(id, task, cancellationToken);
                    case "INACTIVE":
                        throw new SwarmException(
                            ErrorCode.NotAllowed,
                            $"Globus' task {id} needs manual action: a login or consent for one of its collections "
                            + "expired; renew it in Globus' web application");
                }

                // Globus runs only a few transfers of a user at a time, and an administrator can pause them. A recall
                // from tape moves no byte for hours, without an error.
                double counted = s_counters.Sum(counter => (double)(task.Number(counter) ?? 0));
                bool isWaiting = task.IsTrue("is_paused")
                    || task.Text("nice_status") is "OK" or "Queued" or "PAUSED_BY_ADMIN";
                lastProgress = counted > progress ? lastAnswer : lastProgress;
                lastActive = counted > progress || isWaiting ? lastAnswer : lastActive;
                progress = Math.Max(progress, counted);
                if (time.GetElapsedTime(lastActive) > s_stallTimeout
                    || time.GetElapsedTime(lastProgress) > s_queueLimit)
                {
                    throw await ExplainAsync(id, task, cancellationToken);
                }
            }

            await Task.Delay(pause, time, cancellationToken);
        }
    }

    // Null if the poll failed; the task itself keeps running.
    private async Task<JsonNode?> PollAsync(string id, bool mayFail, CancellationToken cancellationToken)
    {
        try
        {
            JsonNode task = await calls.CallAsync(HttpMethod.Get, $"task/{id}", null, cancellationToken);
            return task.Text("status") is null ? throw GlobusJson.Lacks("status") : task;
        }
        catch (SwarmException unknown) when (unknown.Code == ErrorCode.InputMissing)
        {
            _hasEnded = true;
            throw new SwarmException(ErrorCode.TransferFailed, $"Globus no longer knows its task {id}", unknown);
        }
        catch (SwarmException failure) when (mayFail && failure.Code != ErrorCode.NotAllowed)
        {
            return null;
        }
    }

    // A submission without an answer may have been accepted; submitting it again returns its id.
    private async Task<bool> CancelAsync(string? id, JsonObject transfer)
    {
        using CancellationTokenSource limit = new(tools.StallTimeout / 3, tools.Time);
        try
        {
            id ??= await SubmitAsync(transfer, limit.Token);
            await calls.CallAsync(HttpMethod.Post, $"task/{id}/cancel", null, limit.Token);
            return true;
        }
        catch (Exception left) when (left is SwarmException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<SwarmException> ExplainAsync(string id, JsonNode task, CancellationToken cancellationToken)
    {
        string why = task["fatal_error"].Text("description") ?? task.Text("nice_status") ?? "no reason given";
        string? fault;
        try
        {
            JsonNode events = await calls.CallAsync(
                HttpMethod.Get, $"task/{id}/event_list?limit=10", null, cancellationToken);
            fault = (events["DATA"] as JsonArray)?.Where(one => one.IsTrue("is_error"))
                .Select(one => $"{one.Text("code")}: {one.Text("details")}").FirstOrDefault();
        }
        catch (SwarmException)
        {
            fault = null;
        }

        return new SwarmException(
            ErrorCode.TransferFailed,
            $"Globus' task {id} did not succeed: {Printable.Of(why)}"
            + (fault is null ? "" : $" ({Printable.Of(fault)})"))
        {
            Outage = GlobusClient.OutageIn($"{why} {fault?.Split(':')[0]}"),
        };
    }
}
