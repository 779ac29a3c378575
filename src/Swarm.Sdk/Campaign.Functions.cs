using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk;

// What the functions of a campaign need of it.
public sealed partial class Campaign
{
    /// <summary>Its latest dispatch, in which its futures are awaited; null before the first.</summary>
    internal CampaignRun? LatestRun { get; private set; }

    /// <summary>How many activities the calls of one of its maps may share; see <see cref="MapWidth"/>.</summary>
    internal int MapActivities { get; set; } = Batches.MaxActivities;

    /// <summary>
    /// Begins a service, an object that stays alive between steps: <c>campaign.Service("brain").Python(…)</c>.
    /// </summary>
    /// <inheritdoc cref="Step" path="/param"/>
    public ServiceBuilder Service(string step, params object[] keys) => new(Step(step, keys));

    /// <summary>Adds the activity that stands for a call, a map or a reduction.</summary>
    internal Activity AddCall(string name, CallDraft call)
    {
        bool isPython = call.Python is not null;
        Activity activity = Add(new ActivityDraft(name, isPython ? PythonStep.Plugin : FunctionCalls.Plugin)
        {
            Arguments = [FunctionCalls.Program, call.Label, .. isPython ? [FunctionCalls.PythonHost] : (string[])[]],
            Call = call,
        });
        if (call.Mode != CallMode.Map)
        {
            // Scripts that name the activity look for these.
            call.DeclareOutputs(activity, [call.Function, .. call.Arguments]);
        }

        return activity;
    }

    /// <summary>A block that runs one activity for each part of a list. It is not added to the campaign.</summary>
    internal Activity ForEachPart(string name, Output parts, Func<Campaign, FileItem, ActivityDraft> part) => new(
        this,
        new ActivityDraft(name, Expansion.Plugin)
        {
            IsInOrder = true,
            Block = new BlockDraft(
                new Expansion(ExpansionKind.EachFile, name)
                {
                    MaxItems = CampaignGraph.MaxActivities,
                    Pattern = ValueFiles.PartPattern,
                    Level = Level + 1,
                },
                parts.Reference,
                Body(inner => inner.Add(part(inner, new FileItem(inner.Level, parts.Reference.Activity)))),
                null),
        });
}
