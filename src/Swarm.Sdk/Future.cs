using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk;

/// <summary>The result that a function will return. See <see cref="Future{T}"/>.</summary>
public abstract class Future
{
    private readonly Activity? _activity;

    private protected Future(Activity? activity) => _activity = activity;

    /// <summary>The activity that computes it. The settings of a map or a reduction apply to each call.</summary>
    public Activity Activity => _activity ?? throw new InvalidOperationException(
        "Inside a function, a future has only its Value. Pass future.Output[\"NAME\"] for one of its files.");

    /// <summary>The files that its activity writes. Those of a map are in a numbered folder for each call.</summary>
    public Output Output => Activity.Output;

    internal CallDraft Call => Activity.Draft.Call!;

    /// <summary>What it means in a script: the JSON file of its value, or the folders of a map.</summary>
    /// <exception cref="SwarmException">Its value is a file, of which a script would get only the name.</exception>
    internal Output File => Call.Mode == CallMode.Map ? Output
        : !FileConverter.Types.Contains(Call.ResultType) ? Output[ValueFiles.Value]
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"A script cannot name the file that '{Printable.Of(Activity.Name, 60)}' returns. Let a function write or "
            + "copy it to 'var file = Out(NAME);', and name that step's Output[NAME].");

    /// <inheritdoc cref="Activity.Cancel"/>
    public void Cancel() => Activity.Cancel();

    /// <summary>In a command line, the path of the JSON file with its value.</summary>
    /// <exception cref="InvalidOperationException">It is called inside a function, which needs the value.</exception>
    public override string ToString() => _activity is not null ? File.ToString()
        : throw new InvalidOperationException("Inside a function, write future.Value in place of the future.");
}
