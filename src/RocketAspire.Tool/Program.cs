using RocketAspire.Platform;
using RocketAspire.Tool;
using RocketAspire.Tool.Commands;

SystemProcesses.Current.UseUnicodeConsole();
return await ToolCommand.RunAsync(args, ToolHost.OfProcess());
