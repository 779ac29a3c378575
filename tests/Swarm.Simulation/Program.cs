using Swarm.Simulation.Baselines;
using Swarm.Simulation.FaultScenarios;
using Swarm.Simulation.Losses;
using Swarm.Simulation.Membership;
using Swarm.Simulation.ModelChecking;
using Swarm.Simulation.Mutants;
using Swarm.Simulation.Overlays;
using Swarm.Simulation.Proposers;
using Swarm.Simulation.Runs;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.Sites;

// Simulates whole swarms in one thread from a seed. A failure prints the command line that replays it.
//
//   [--from N] [--count M] [--minutes T] [--jobs J] [--state FILE] [--first]   many seeds; FILE allows resuming
//   --seed N [--keep 0,3] [--trace | --words] [--shrink] [--real]              one seed, with its transcript
//   --small                                                                    swarms from one agent up
//   --checkpoints                                                              snapshots of the state, and restarts
//   --resume                                                                   resumed campaigns, snapshots, retries
//   --dynamic                                                                  generators, approvals, hooks
//   --policies                                                                 changes of the policy, and random advice
//   --remakes                                                                  retries of lost results, and copies
//   --retention                                                                pins, and a changing retention
//   --workers                                                                  workers that come and go
//   --leases                                                                   leases, and programs that survive
//   --links                                                                    broken links and firewalls
//   --survivors                                                                optional inputs, failures and retries
//   --values                                                                   results that the log keeps
//   --steering                                                                 campaigns that take appends
//   --services                                                                 the same, with services and holds
//   --triggers                                                                 triggers, fired carelessly by all agents
//   --policy NAME                                                              use another scheduling policy
//   long --file FILE [--schedules 100000] [--jobs 2] [--minutes T]             a resumable run of many schedules
//   disasters [--only NAME] [--seeds N]                                        crashes, Byzantine members, message loss
//   scheduling [--only NAME] [--seeds N] [--trace]                             idle cores, reservations, fair share
//   proposers [--only NAME] [--seeds N]                                        shares and latency, protocol 6 and 7
//   overlay [--agents N] [--seed S]                                            ring agreement
//   sites [--from N] [--count M] [--stranded]                                  linked sites, and cuts between them
//   losses [--only NAME] [--seeds N] [--protocol P]                            recomputing the outputs of a lost agent
//   approvals                                                                  after a resume, and after a loss
//   starts                                                                     at most once, and pauses
//   instruments                                                                holds, and the cores of a loop
//   services                                                                   the calls of services
//   safe-stops                                                                 a stopped program, and its past
//   stops                                                                      a limit on failures
//   programs                                                                   a program in the swarm, and its host
//   moves                                                                      a resume in a moved project
//   leases                                                                     long work through each kind of outage
//   waits                                                                      many activities, and a server is down
//   bad-nodes                                                                  an agent fails every run of a step
//   cluster                                                                    batch jobs through a small login node
//   healing [--seeds N]                                                        the end of a total partition
//   network [--only NAME] [--seeds N]                                          reroutes, and membership on the rings
//   takeover [--seeds N]                                                       joiners without any live member
//   membership [--agents N] [--seed S] [--only FAULT] [--trace]                joins and removals
//   rival [--from N] [--schedules M] [--calm]                                  live-majority baseline, same networks
//   --replay FILE [--quiet]                                                    replay an agent's recording
//   explore [--ballots 2] [--after-decision] [--restarts] [--seconds S]        every order of one slot's messages
//   mutants [--only NAME,NAME] [--seconds S]                                   find bugs injected into the core
try
{
    return args switch
    {
        ["--replay", string file, .. string[] rest] => ReplayCommand.Run(file, rest, Console.WriteLine),
        ["disasters", .. string[] rest] => FaultScenarioCommand.Run(rest, Console.WriteLine),
        ["scheduling", .. string[] rest] => ScenarioCommand.Run(rest, Console.WriteLine),
        ["proposers", .. string[] rest] => ProposerCommand.Run(rest, Console.WriteLine),
        ["overlay", .. string[] rest] => OverlayCommand.Run(rest, Console.WriteLine),
        ["sites", .. string[] rest] => FederationCommand.Run(rest, Console.WriteLine),
        ["losses", .. string[] rest] => LossCommand.Run(rest, Console.WriteLine),
        ["starts"] => StartCommand.RunAll(Console.WriteLine),
        ["stops"] => StopCommand.Run(Console.WriteLine),
        ["programs"] => ProgramCommand.RunAll(Console.WriteLine),
        ["services"] => ServiceCommand.RunAll(Console.WriteLine),
        ["instruments"] => InstrumentCommand.RunAll(Console.WriteLine),
        ["safe-stops"] => SafeStopCommand.RunAll(Console.WriteLine),
        ["approvals"] => ApprovalCommand.Run(Console.WriteLine),
        ["moves"] => MoveCommand.Run(Console.WriteLine),
        ["edits"] => EditCommand.Run(Console.WriteLine),
        ["leases"] => LeaseCommand.Run(Console.WriteLine),
        ["bad-nodes"] => BadNodeCommand.Run(Console.WriteLine),
        ["cluster"] => ClusterCommand.RunAll(Console.WriteLine),
        ["waits"] => WaitCommand.Run(Console.WriteLine),
        ["healing", .. string[] rest] => HealingCommand.Run(rest, Console.WriteLine),
        ["network", .. string[] rest] => NetworkCommand.Run(rest, Console.WriteLine),
        ["takeover", .. string[] rest] => TakeoverCommand.Run(rest, Console.WriteLine),
        ["membership", .. string[] rest] => MembershipCommand.Run(rest, Console.WriteLine),
        ["rival", .. string[] rest] => BaselineCommand.Run(rest, Console.WriteLine),
        ["long", .. string[] rest] => LongCommand.Run(rest, Console.WriteLine),
        ["explore", .. string[] rest] => ExploreCommand.Run(rest, Console.WriteLine),
        ["mutants", .. string[] rest] => await MutantCommand.RunAsync(rest, Console.WriteLine),
        _ => RunCommand.Run(args, Console.WriteLine),
    };
}
catch (ArgumentException wrong)
{
    Console.Error.WriteLine(wrong.Message);
    return 2;
}
