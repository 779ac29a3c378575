using Swarm.Sdk;
using Swarm.TestCampaign;
using Swarm.Tests;

// Builds a campaign from a file with its description, or from its arguments: the name, then activities, each followed
// by its options. Prints the id after dispatching, and exits.
if (args is ["--described", string file])
{
    CampaignDescription description = CampaignDescription.Parse(await File.ReadAllTextAsync(file));
    using CampaignRun described = await new CampaignBuilder(description).Build().DispatchAsync();
    Console.WriteLine(described.Id);
    return;
}

// A program that awaits its steps ends its campaign by returning.
if (args is ["--growing", string json])
{
    ProgramDescription description = ProgramDescription.Parse(json);
    await new GrowingProgram(new SwarmSteps(description)).RunAsync(description.Moves);
    return;
}

Queue<string> arguments = new(args);
Campaign campaign = new(Unescape(arguments.Dequeue()));
Dictionary<string, Activity> activities = [];
Activity? activity = null;

while (arguments.TryDequeue(out string? verb))
{
    string value = arguments.Dequeue();
    switch (verb)
    {
        case "--bash": Keep(campaign.Step(value).Bash(arguments.Dequeue())); break;
        case "--noop": Keep(campaign.Noop(Unescape(value))); break;
        case "--big": Keep(Big(value, int.Parse(arguments.Dequeue()))); break;
        case "--approval": Keep(campaign.Approval(value)); break;
        case "--if": Keep(If(value, arguments.Dequeue())); break;
        case "--many": Many(int.Parse(value)); break;
        case "--heavy": Heavy(int.Parse(value)); break;
        case "--reads": activity!.Reads(activities.TryGetValue(value, out Activity? by) ? by.Output : value); break;
        case "--writes": activity!.Writes(Unescape(value)); break;
        case "--stdout": activity!.Stdout(value); break;
        case "--fails-on": activity!.FailsOn(value); break;
        case "--after": activity!.After(activities[value]); break;
        case "--by": activity!.By(value); break;
        case "--on": activity!.On(value); break;
        case "--lease": activity!.Lease(TimeSpan.FromSeconds(int.Parse(value))); break;
        case "--retry": activity!.Retry(int.Parse(value)); break;
        case "--repeatable" when bool.Parse(value): activity!.Repeatable(); break;
        case "--cores": activity!.Needs(double.Parse(value)); break;
        case "--memory": activity!.Needs(memory: value); break;
        case "--takes": activity!.Takes(TimeSpan.FromSeconds(double.Parse(value))); break;
        case "--within": activity!.Within(TimeSpan.FromSeconds(double.Parse(value))); break;
        case "--metadata": activity!.Metadata(value, arguments.Dequeue()); break;
        case "--campaign-metadata": campaign.Metadata(value, arguments.Dequeue()); break;
        case "--input-metadata": campaign.InputMetadata(value, arguments.Dequeue(), arguments.Dequeue()); break;
        case "--output-metadata": activity!.OutputMetadata(value, arguments.Dequeue(), arguments.Dequeue()); break;
        case "--step": activity!.InStep(value); break;
        case "--resume": campaign.Resume(value); break;
        case "--with": activity!.With(value[..value.IndexOf('=')], value[(value.IndexOf('=') + 1)..]); break;
        default: throw new FormatException($"there is no verb '{verb}'");
    }
}

using CampaignRun run = await campaign.DispatchAsync();
Console.WriteLine(run.Id);

void Keep(Activity made) => activities[made.Name] = activity = made;

// Arguments cannot hold a NUL: it is written as \0.
static string Unescape(string text) => text.Replace("\\0", "\0");

// If the last activity's output says so, runs the script as NAME.first, and then NAME.second.
Activity If(string name, string script) =>
    campaign.StoredIf(name, activity!.Output, body => body.Noop("second").After(body.Step("first").Bash(script)));

Activity Big(string name, int length) => campaign.Step(name).Run("/bin/echo", new string('x', length));

void Many(int count)
{
    for (int i = 0; i < count; i++)
    {
        campaign.Noop($"n{i}");
    }
}

// Each is just below the size limit of one activity.
void Heavy(int count)
{
    for (int i = 0; i < count; i++)
    {
        campaign.Step($"h{i}").Run("/bin/echo", Enumerable.Repeat(new string('x', 100 << 10), 9));
    }
}
