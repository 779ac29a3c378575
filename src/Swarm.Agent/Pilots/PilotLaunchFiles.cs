using System.Globalization;
using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Pilots;

/// <summary>
/// Manages the files that a pilot needs from its launching agent: its job script and an enrolment token. The token is
/// valid for 15 minutes and is renewed while any pilot is queued.
/// </summary>
internal sealed class PilotLaunchFiles(AgentOptions options, string folder, string endpoint, TimeProvider time)
{
    private const int OverheadMib = 256;

    private static readonly TimeSpan s_tokenValid = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);

    private readonly PilotOptions _pilots = options.Pilots;
    private DateTimeOffset _renewAt;
    private int _submitted;

    private string TokenFile => Path.Combine(folder, "token");

    private string NumberFile => Path.Combine(folder, "number");

    /// <summary>The log file of a pilot's job and agent.</summary>
    internal string LogPathOf(AgentId pilot) => Path.Combine(folder, $"{pilot}.log");

    /// <summary>Allocates a name that no earlier pilot of this agent had.</summary>
    internal AgentId NextName()
    {
        int last = File.Exists(NumberFile)
            ? int.Parse(File.ReadAllText(NumberFile), CultureInfo.InvariantCulture) : 0;
        DurableFile.Replace(NumberFile, (last + 1).ToString(CultureInfo.InvariantCulture));
        string end = $"-p{last + 1}";
        return AgentId.Parse(options.Name[..Math.Min(options.Name.Length, AgentId.MaxLength - end.Length)] + end);
    }

    /// <summary>Ensures that the token stays valid for some minutes and for this many more pilots.</summary>
    /// <exception cref="SwarmException">This agent may not enrol others; the message names the remedy.</exception>
    internal async Task RenewTokenAsync(int more, CancellationToken cancellationToken)
    {
        // Half of a token's uses are for the pilots submitted with it, and half for those already queued when it was
        // issued.
        DateTimeOffset now = time.GetUtcNow();
        if (now < _renewAt && (more == 0 || _submitted + more <= _pilots.Max))
        {
            _submitted += more;
            return;
        }

        EnrolmentAdmin issuer = EnrolmentAdmin.OfIssuer(options.State, time)
            ?? throw new SwarmException(
                ErrorCode.PeerRefused,
                $"agent {options.Name} may not enrol others: run 'swarm ca delegate {options.Name}' where the "
                + "authority's folder is, or give it a token from 'swarm ca token --issuer'");
        TokenRequest request = new(PrincipalKind.Agent, null, s_tokenValid, _pilots.Walltime + s_tokenValid, endpoint)
        {
            Uses = Math.Clamp(2 * _pilots.Max, 1, TokenRequest.MaxUses),
        };
        DurableFile.Replace(TokenFile, await issuer.NewTokenAsync(request, cancellationToken) + "\n");
        _renewAt = now + (s_tokenValid / 2);
        _submitted = more;
    }

    /// <summary>The resource request of a pilot's job, as an activity.</summary>
    internal ActivitySpec JobSpec() => BatchOrders.NeedsOf(
        "pilot",
        _pilots.By!,
        new Resources(_pilots.Cores * 1000, (_pilots.MemoryMib + OverheadMib) << 20, _pilots.Gpus),
        _pilots.Walltime,
        _pilots.With);

    /// <summary>Writes the script of a pilot's job.</summary>
    /// <returns>Its path.</returns>
    internal string Write(IPilotProgram program, AgentId pilot, bool isPermanent)
    {
        string script = Path.Combine(folder, $"{pilot}.sh");
        PilotStart start = new(pilot, TokenFile, _pilots.Scratch, [.. Settings(isPermanent)]);
        BatchOrders.WriteScript(script, program.ScriptOf(start));
        return script;
    }

    /// <summary>Deletes a pilot's script and log.</summary>
    internal void DeleteFiles(AgentId pilot)
    {
        foreach (string file in new[] { Path.Combine(folder, $"{pilot}.sh"), LogPathOf(pilot) })
        {
            try
            {
                File.Delete(file);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                // Names are never reused, so a leftover file is harmless.
            }
        }
    }

    private IEnumerable<KeyValuePair<string, string>> Settings(bool isPermanent)
    {
        bool isLocal = IPAddress.IsLoopback(IPAddress.Parse(options.Listen));
        yield return new("Listen", isLocal ? options.Listen : options.Listen.Contains(':') ? "::" : "0.0.0.0");
        yield return new("Port", "0");
        yield return new("Cores", _pilots.Cores.ToString(CultureInfo.InvariantCulture));
        yield return new("MemoryMib", _pilots.MemoryMib.ToString(CultureInfo.InvariantCulture));
        yield return new("Gpus", _pilots.Gpus.ToString(CultureInfo.InvariantCulture));
        yield return new("Grace", s_grace.ToString());
        yield return new("Shift:For", options.Name);
        yield return new("Shift:Lasts", _pilots.Lasts.ToString());
        if (!isPermanent)
        {
            yield return new("Shift:Idle", _pilots.Idle.ToString());
        }

        if (options.Execution.RefuseGenerated)
        {
            yield return new("Execution:RefuseGenerated", "true");
        }

        // The launching agent's keys, token and campaign outputs may be on a disk that the nodes share.
        int hidden = options.Execution.SandboxHides.Count;
        yield return new($"Execution:SandboxHides:{hidden}", options.State);
        yield return new($"Execution:SandboxHides:{hidden + 1}", options.Fabric.Root);
        foreach ((int i, string plugin) in _pilots.Offered.Index())
        {
            yield return new($"Plugins:{i}", plugin);
        }
    }
}
